// Part is a service for tests: serve PORT [UPSTREAM], check URL, exit STATUS, assert TEXT [AFTER], write FILE, await FILE, install DIR,
// hoard MIB.
// Under the names of test commands it is these.
package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"time"
)

func get(url string) error {
	c := http.Client{Timeout: 2 * time.Second}
	r, err := c.Get(url)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if text, _ := io.ReadAll(r.Body); r.StatusCode != 200 {
		return fmt.Errorf("%s: %s", r.Status, text)
	}
	return nil
}

func main() {
	switch filepath.Base(os.Args[0]) {
	case "parallel_driver_get":
		_ = get("http://db:7000/") // it may be away
		return
	case "finally_check":
		fmt.Println("order 17 was booked twice")
		os.Exit(1)
	}
	switch args := os.Args[2:]; os.Args[1] {
	case "serve":
		http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
			if len(args) > 1 {
				if err := get(args[1]); err != nil {
					http.Error(w, err.Error(), 500)
				}
			}
		})
		settings, _ := os.ReadFile("/conf/settings")
		fmt.Printf("serving %d with %s\n", os.Getuid(), settings)
		fmt.Println(http.ListenAndServe(":"+args[0], nil))
	case "check":
		if err := get(args[0]); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	case "assert": // as a shell script would
		path := filepath.Join(os.Getenv("ANTITHESIS_OUTPUT_DIR"), "sdk.jsonl")
		lines := fmt.Sprintf(`{"antithesis_setup":{"status":"complete"}}
{"antithesis_assert":{"hit":true,"must_hit":true,"assert_type":"always","message":%q,"id":"a","condition":false}}
`, args[0])
		write := func() { fmt.Println(os.WriteFile(path, []byte(lines), 0o644)) }
		if after, err := time.ParseDuration(args[len(args)-1]); err == nil {
			time.AfterFunc(after, write)
		} else {
			write()
		}
		fmt.Println(http.ListenAndServe(":9000", nil))
	case "write":
		fmt.Println(os.WriteFile(args[0], []byte("written"), 0o644))
		fmt.Println(http.ListenAndServe(":7000", nil))
	case "await": // what another service writes
		for text, _ := os.ReadFile(args[0]); string(text) != "written"; text, _ = os.ReadFile(args[0]) {
			time.Sleep(time.Second)
		}
		fmt.Println(http.ListenAndServe(":7000", nil))
	case "install": // at the first start, without a sync but for the mark that it was done
		done, settings := filepath.Join(args[0], "done"), filepath.Join(args[0], "settings")
		if _, err := os.Stat(done); err != nil {
			f, err := os.Create(done)
			fmt.Println(err, f.Sync(), os.WriteFile(settings, []byte("new"), 0o644))
		}
		if text, _ := os.ReadFile(settings); string(text) != "new" {
			fmt.Println("the settings are gone")
			os.Exit(1)
		}
		fmt.Println(http.ListenAndServe(":7000", nil))
	case "hoard":
		n, _ := strconv.Atoi(args[0])
		hoard := bytes.Repeat([]byte{1}, n<<20)
		fmt.Println(http.ListenAndServe(":7000", nil), len(hoard))
		runtime.KeepAlive(hoard)
	case "exit":
		n, _ := strconv.Atoi(args[0])
		os.Exit(n)
	}
}
