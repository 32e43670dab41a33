package report

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/fallacy-dev/fallacy/internal/resultstest"
	"github.com/fallacy-dev/fallacy/results"

	"github.com/google/go-cmp/cmp"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files; then read the diff")

// judged returns the run with what the general checkers find in h.
func judged(run results.Run, h fallacy.History) results.Run {
	all := []*fallacy.Checker{checkers.Coverage([]string{"partition", "clock"}), checkers.Stats(), checkers.Recovery()}
	for _, j := range checkers.Judge(context.Background(), h, all, checkers.Options{}) {
		run.Findings = append(run.Findings, results.Finding{Checker: j.Checker, Title: j.Title, Finding: j.Finding, Took: 3 * time.Millisecond})
	}
	run.Ops = results.Count(h)
	for _, f := range run.Findings {
		run.Verdict = fallacy.Worse(run.Verdict, f.Verdict)
	}
	return run
}

var someLogs = fstest.MapFS{
	"n1/stdout.log":  {Data: []byte("listening\n" + resultstest.HostileText + "\n")},
	"n2/stdout.log":  {Data: []byte(strings.Repeat("a line of a log that goes on\n", 20_000))},
	"n10/stderr.log": {Data: []byte{}},
	"n1/resources.jsonl": {Data: []byte(`{"at_ns":0,"pid":7,"cpu_ns":0,"memory_bytes":2097152,"open_files":5,"threads":2,"read_bytes":0,"written_bytes":4096}
{"at_ns":50000000,"pid":7,"cpu_ns":10000000,"memory_bytes":3145728,"open_files":6,"threads":3,"read_bytes":0,"written_bytes":8192}
{"at_ns":100000000,"pid":0,"cpu_ns":0,"memory_bytes":0,"open_files":0,"threads":0,"read_bytes":0,"written_bytes":0}
`)},
}

func reportOf(t *testing.T, run results.Run, h fallacy.History) string {
	t.Helper()
	var out bytes.Buffer
	resultstest.Must(t, Page(&out, run, h, someLogs))
	return out.String()
}

var (
	styleElement  = regexp.MustCompile(`(?s)<style>.*?</style>`)
	scriptElement = regexp.MustCompile(`(?s)<script>.*?</script>`)
	dataElement   = regexp.MustCompile(`(?s)<script type="application/octet-stream" id="data">(.*?)</script>`)
	policyHash    = regexp.MustCompile(`sha256-.*?&#39;`)
)

// unpackData returns the header and the columns of a page's data.
func unpackData(t *testing.T, page string) (head header, rows [][]uint64) {
	t.Helper()
	m := dataElement.FindStringSubmatch(page)
	if m == nil {
		t.Fatal("the page has no data")
	}
	raw, err := base64.StdEncoding.DecodeString(m[1])
	resultstest.Must(t, err)
	text, err := io.ReadAll(flate.NewReader(bytes.NewReader(raw)))
	resultstest.Must(t, err)
	size, n := binary.Uvarint(text)
	resultstest.Must(t, json.Unmarshal(text[n:n+int(size)], &head))
	text = text[n+int(size):]
	for range columns {
		column := make([]uint64, head.N)
		for i := range column {
			x, n := binary.Uvarint(text)
			column[i], text = x, text[n:]
		}
		rows = append(rows, column)
	}
	if len(text) > 0 {
		t.Errorf("%d bytes are left behind the columns", len(text))
	}
	return head, rows
}

func TestReportIsGolden(t *testing.T) {
	run := resultstest.StoryRun()
	run.Verdict, run.Findings, run.Ops = fallacy.Invalid, append(resultstest.GeneralFindings(t), resultstest.StoryFinding()), results.Count(resultstest.StoryHistory())
	page := reportOf(t, run, resultstest.StoryHistory())
	head, rows := unpackData(t, page)
	text, err := json.MarshalIndent(map[string]any{"header": head, "columns": rows}, "", " ")
	resultstest.Must(t, err)
	page = styleElement.ReplaceAllString(page, "<style>…</style>")
	page = dataElement.ReplaceAllString(page, "<data>…</data>")
	page = scriptElement.ReplaceAllString(page, "<script>…</script>")
	page = policyHash.ReplaceAllString(page, "sha256-…&#39;")
	page = regexp.MustCompile(`(?s)<pre class="log".*?</pre>`).ReplaceAllString(page, "<pre>…</pre>")
	golden(t, "report.html", page)
	golden(t, "data.json", regexp.MustCompile(`\n +(\d)`).ReplaceAllString(string(text), " $1"))
}

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		resultstest.Must(t, os.MkdirAll("testdata", 0o755))
		resultstest.Must(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	resultstest.Must(t, err)
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs; if it should, run go test ./internal/report -rewrite and read the diff (-want +got):\n%s", path, diff)
	}
}

func TestReportEscapesEverything(t *testing.T) {
	page := reportOf(t, resultstest.HostileRun(), resultstest.HostileHistory())
	for _, evil := range []string{"<script>window", "<img", "onerror=window.owned=2>", "\x1b", `"'` + "\u202e"} {
		if strings.Contains(page, evil) {
			at := strings.Index(page, evil)
			t.Errorf("the page holds %q: …%.200q", evil, page[max(0, at-100):])
		}
	}
	if n := strings.Count(page, "<script"); n != 2 {
		t.Errorf("the page has %d script elements, want 2", n)
	}
	for _, outside := range []string{"src=", "http:", "https:", "@import", "url(http", "<link", "fetch("} {
		if i := strings.Index(page, outside); i >= 0 && !strings.Contains(resultstest.HostileText, outside) {
			t.Errorf("the page holds %q: …%.80q", outside, page[max(0, i-40):])
		}
	}
}

func TestReportVerdicts(t *testing.T) {
	h := resultstest.StoryHistory()
	valid := resultstest.StoryRun()
	valid.Verdict = fallacy.Valid
	valid.Findings = []results.Finding{{Checker: "linearizable", Title: "each key behaves as one register", Finding: fallacy.Finding{Verdict: fallacy.Valid, Examined: 7}}}
	unknown := resultstest.StoryRun()
	unknown.Reason = "the run did not finish"
	lacking := judged(resultstest.StoryRun(), h)
	bare := results.Run{Name: "check/of-a-file"}
	for _, c := range []struct {
		name string
		run  results.Run
		h    fallacy.History
		want []string
	}{
		{"valid", valid, h, []string{"<title>Valid:", "no anomaly was found.", "What was examined", "The run injected 2\u00a0faults and verified 1.", "fallacy run refstore/register"}},
		{"unknown", unknown, h, []string{"<title>Unknown:", "the run did not finish.", "What is missing", "Unknown is not a pass"}},
		{"lacking", lacking, h, []string{"<b>coverage</b> cannot tell: ", "fault clock never took effect", "not verified", `<tr><td data-h="Function">cas</td><td data-h="ok" class="r">0</td><td data-h="fail" class="r">1</td>`, "<tr><td>n3</td>", "partition:isolate</td>"}},
		{"bare", bare, nil, []string{"<title>Unknown:", "nothing was judged", "None has judged"}},
		{"no findings", results.Run{Name: "a/b", Verdict: fallacy.Invalid, Reason: "somebody says so"}, h[:1], []string{"Invalid:", "Somebody says so."}},
	} {
		t.Run(c.name, func(t *testing.T) {
			page := reportOf(t, c.run, c.h)
			for _, want := range c.want {
				if !strings.Contains(page, want) {
					t.Errorf("the page lacks %q", want)
				}
			}
		})
	}
}

func TestValidLead(t *testing.T) {
	var run results.Run
	run.Ops.Invoked, run.Ops.OK = 7, 5
	verified := slices.DeleteFunc(EpisodesOf(resultstest.StoryHistory(), resultstest.StoryRun().Took), func(e *Episode) bool { return !e.Verified() })
	for _, c := range []struct {
		episodes []*Episode
		want     string
	}{
		{nil, "No fault was injected."},
		{verified, "The run injected and verified 1\u00a0fault."},
	} {
		want := "Clients invoked 7\u00a0operations, of which 5 succeeded. " + c.want
		if got := validLead(run, c.episodes); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReportOfStoredRunIsTheSame(t *testing.T) {
	d, err := results.Create(t.TempDir(), "refstore/register", resultstest.Time)
	resultstest.Must(t, err)
	run := resultstest.StoryRun()
	run.Findings = []results.Finding{resultstest.StoryFinding()}
	run = judged(run, resultstest.StoryHistory())
	resultstest.Must(t, d.SaveRun(run))
	stored, err := d.LoadRun()
	resultstest.Must(t, err)
	if diff := cmp.Diff(reportOf(t, run, resultstest.StoryHistory()), reportOf(t, stored, resultstest.StoryHistory())); diff != "" {
		t.Errorf("report (-judged +stored):\n%s", diff)
	}
}

func TestReportIsSmall(t *testing.T) {
	small := reportOf(t, judged(busyRun(), busyHistory(2700, 20*time.Second)), busyHistory(2700, 20*time.Second))
	if len(small) > 300<<10 {
		t.Errorf("a run of 2,700 calls makes %d bytes, want less than %d", len(small), 300<<10)
	}
	h := busyHistory(30_000, 100*time.Second)
	if page := reportOf(t, busyRun(), h); len(page)/len(h) > 15 {
		t.Errorf("a run of %d ops makes %d bytes, more than 15 an op", len(h), len(page))
	}
}

func TestManyAnomaliesStaySmall(t *testing.T) {
	h := busyHistory(2700, 20*time.Second)
	run := busyInvalid(h)
	f := &run.Findings[0]
	f.Terms = append(f.Terms, fallacy.Term{Name: "lost", Meaning: "something that was acknowledged is gone", Severity: fallacy.Losing})
	for range 5000 {
		f.Anomalies = append(f.Anomalies, fallacy.Anomaly{Name: "lost", Why: "it is gone (op 7)", Ops: []int{0, 1, 2, 3, 4, 5, 6, 7}})
	}
	page := reportOf(t, run, h)
	if len(page) > 500<<10 {
		t.Errorf("5,001 anomalies make %d bytes", len(page))
	}
	for _, want := range []string{"All 5\u202f001 are in run.json", "something that was acknowledged is gone.", `It is gone (<a href="#op=7">op 7</a>).`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func BenchmarkReport(b *testing.B) {
	h := busyHistory(100_000, 100*time.Second)
	run := judged(busyRun(), h)
	var size int
	for b.Loop() {
		var out bytes.Buffer
		if err := Page(&out, run, h, nil); err != nil {
			b.Fatal(err)
		}
		size = out.Len()
	}
	b.ReportMetric(float64(len(h))*float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	b.ReportMetric(float64(size)/float64(len(h)), "bytes/op")
}

func TestReportOfForeignHistories(t *testing.T) {
	for name, h := range map[string]fallacy.History{
		"huge processes":     {{Process: 1 << 40, F: "read"}, {Index: 1, Time: 5, Process: 1 << 40, Type: fallacy.OK, F: "read"}},
		"time runs back":     {{Time: 9e9, F: "w", Value: fallacy.Int(1)}, {Index: 1, Time: 1e9, Type: fallacy.OK, F: "w"}},
		"only a nemesis":     {{Process: -1, Nemesis: "kill", F: "inject"}},
		"a heal of nothing":  {{Process: -1, Nemesis: "kill", F: "heal"}, {Index: 1, Process: -1, Nemesis: "kill", Type: fallacy.Info, F: "heal"}},
		"completions only":   {{Type: fallacy.OK, F: "read"}, {Index: 1, Type: fallacy.Info, F: "read"}},
		"indexes with holes": {{Index: 7, F: "read"}, {Index: 70, Type: fallacy.Fail, F: "read"}},
	} {
		t.Run(name, func(t *testing.T) {
			run := results.Run{Name: "check/of-a-file", Verdict: fallacy.Invalid, Findings: []results.Finding{resultstest.StoryFinding()}}
			run.Findings[0].Anomalies[0].Ops = []int{-1, 0, 1, 7, 70, 1 << 50}
			head, _ := unpackData(t, reportOf(t, run, h))
			if len(head.Lanes) > lanesMax {
				t.Errorf("%d lanes", len(head.Lanes))
			}
		})
	}
}
