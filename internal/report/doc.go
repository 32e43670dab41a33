// Package report presents the result of a run to people and to other tools.
//
//	err := report.Write(dir, run, h)                // report.html and results.json, in the run's directory
//	err = report.Page(w, run, h, logs)              // the page alone
//	err = report.Export(w, "markdown", run, h)      // or another of Formats
//
// A page is made of three layers: anomalyview.go and its neighbours say in words what
// was found, columns.go packs the operations, and page/ draws them in the browser.
//
// # Where a sentence is
//
//	the checker      what one anomaly says (Anomaly.Why), and what its name means (Checker.Terms)
//	headline.go      the verdict's sentence, and the lead below it
//	summary.go       when and where an anomaly happened, and which faults were in force
//	cmd/whysays.go   when a failure became inevitable
//	episode.go       what became of a fault; package nemesis describes its damage
//	evidence.go      what the run has shown
//	page/*.html      headings and fixed text
//	page/*.js        what appears on a click or under the pointer
//
// Whatever comes from a run is data and hostile: values, errors and logs are
// written by the system under test, and are shown as text, never as markup.
package report
