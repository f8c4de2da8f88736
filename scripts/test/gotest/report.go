package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"distributed-counter/internal/race"
)

// event is a line of "go test -json".
type event struct {
	Action, Package, Test, Output string
}

// report prints a line for each package, and the output of the tests that fail.
type report struct {
	out   io.Writer
	began time.Time

	mu      sync.Mutex                     // guards the rest, and writes to out
	running map[string]map[string][]string // output by package and test, until the test has ended
	slow    map[string][]string            // by package, the tests that race.SkipSlow has skipped
	ended   map[string]int                 // number of tests by result
	failed  []string
}

func newReport(out io.Writer) *report {
	return &report{
		out: out, began: time.Now(),
		running: make(map[string]map[string][]string), slow: make(map[string][]string), ended: make(map[string]int),
	}
}

// read takes the events of one go test command.
func (r *report) read(events io.Reader) {
	for lines := bufio.NewReader(events); ; {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line)}
		}
		r.take(e)
		if err != nil {
			return
		}
	}
}

func (r *report) take(e event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	tests := r.running[e.Package]
	switch e.Action {
	case "build-output":
		r.print(e.Output)
	case "start":
		r.running[e.Package] = make(map[string][]string)
	case "output":
		if tests != nil && !strings.HasPrefix(e.Output, "=== ") {
			tests[e.Test] = append(tests[e.Test], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(e, tests)
		} else {
			r.endTest(e, strings.Join(tests[e.Test], ""))
			delete(tests, e.Test)
		}
	}
}

func (r *report) endTest(e event, output string) {
	r.ended[e.Action]++
	switch {
	case e.Action == "fail":
		r.print(output)
	case e.Action == "skip" && strings.Contains(output, race.TooSlow):
		r.slow[e.Package] = append(r.slow[e.Package], e.Test)
	}
}

func (r *report) endPackage(e event, tests map[string][]string) {
	delete(r.running, e.Package)
	own := tests[""]
	switch {
	case e.Action == "fail":
		// A test that panics or times out never ends, so its output is still here.
		delete(tests, "")
		for _, name := range slices.Sorted(maps.Keys(tests)) {
			r.print(tests[name]...)
		}
		r.print(own...)
		r.failed = append(r.failed, e.Package)
	case e.Action == "pass" && len(own) > 0:
		r.print(own[len(own)-1]) // "ok", the package and its time
	}
}

func (r *report) print(texts ...string) { _, _ = io.WriteString(r.out, strings.Join(texts, "")) }

// takeSlow returns, for each package with slow tests, the value of -run that selects only these.
// They no longer count as skipped.
func (r *report) takeSlow() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	patterns := make(map[string]string)
	for pkg, names := range r.slow {
		for i, name := range names {
			names[i] = "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
		}
		patterns[pkg] = strings.Join(names, "|")
		r.ended["skip"] -= len(names)
	}
	clear(r.slow)
	return patterns
}

func (r *report) progress() {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := "compiling"
	if len(r.running) > 0 {
		now = strings.Join(slices.Sorted(maps.Keys(r.running)), ", ")
	}
	took := time.Since(r.began).Seconds()
	r.print(fmt.Sprintf("  … %d tests passed after %.0f s; now: %s\n", r.ended["pass"], took, now))
}

func (r *report) summary() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.print(fmt.Sprintf("%d passed, %d failed, %d skipped\n", r.ended["pass"], r.ended["fail"], r.ended["skip"]))
	if len(r.failed) > 0 {
		r.print("failed: ", strings.Join(r.failed, " "), "\n")
	}
	r.print(fmt.Sprintf("tested in %.0f s\n", time.Since(r.began).Seconds()))
}
