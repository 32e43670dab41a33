// Guest is a server, and clients of it on another host, which print what they get, when, and what chance gives them.
package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

func main() {
	if os.Args[1] == "server" {
		serve()
	}
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			c := dial()
			in := bufio.NewScanner(c)
			for j := range 40 {
				b := make([]byte, 4)
				_, _ = rand.Read(b) // it never fails
				fmt.Fprintf(c, "%x\n", b)
				in.Scan()
				fmt.Println(i, j, time.Now().UnixNano(), in.Text())
				time.Sleep(time.Duration(b[0]) * 100 * time.Microsecond)
			}
		})
	}
	all.Wait()
}

func dial() net.Conn {
	for {
		if c, err := net.Dial("tcp", "n1:80"); err == nil {
			return c
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// unnamed has open make a file that never has a name: O_TMPFILE.
const unnamed = 0x410000

const wipeOnFork = 18

// advised returns memory that is not empty, and that children do not get.
func advised(how int) []byte {
	b, err := syscall.Mmap(-1, 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	if err == nil {
		b[0], err = 1, syscall.Madvise(b, how)
	}
	if err != nil {
		panic(err)
	}
	return b
}

// serve appends what it gets to a file, and to one without a name, and answers with how much these have.
func serve() {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		panic(err)
	}
	f, err := os.Create("log")
	if err != nil {
		panic(err)
	}
	scratch, err := os.OpenFile(".", unnamed|os.O_RDWR, 0o600)
	if err != nil {
		panic(err)
	}
	kept, wiped := advised(syscall.MADV_DONTFORK), advised(wipeOnFork)
	var mu sync.Mutex
	size := 0
	for {
		c, err := l.Accept()
		if err != nil {
			panic(err)
		}
		go func() {
			for in := bufio.NewScanner(c); in.Scan(); {
				mu.Lock()
				n, _ := fmt.Fprintln(f, in.Text())
				size += n
				_, err := scratch.WriteString(in.Text())
				info, _ := scratch.Stat() // it is open
				fmt.Fprintln(c, size, info.Size(), err, len(make([]byte, 100_000)), kept[0], wiped[0])
				mu.Unlock()
			}
		}()
	}
}
