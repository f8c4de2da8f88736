//go:build unix

package chaos_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// sampleEvery is the time between two samples.
const sampleEvery = 10 * time.Second

// reading is one measured value.
type reading struct {
	name  string
	kind  kind
	value float64 // the unit, such as MB, depends on the kind
}

// sample measures processes and topics.
func (w *world) sample() (all []reading) {
	w.Helper()
	for _, p := range w.processors {
		all = append(all, w.processReadings(p.name, p.admin, p.process)...)
		all = append(all, reading{p.name + " state MB", disk, mega(folderBytes(w, p.data))})
	}
	for _, r := range w.processReadings("api", w.apiAdmin, w.api) {
		if r.kind == goroutines || r.kind == files {
			r.kind = served
		}
		all = append(all, r)
	}
	kafka, _ := w.memoryBytes(w.broker.process)
	all = append(all, reading{"kafka RSS MB", unjudged, mega(kafka)})
	return append(all, w.topicBytes()...)
}

// processReadings measures a process, using the process's metrics and the kernel's figures for its memory.
func (w *world) processReadings(name, admin string, p *process) []reading {
	w.Helper()
	m := w.scrape(admin)
	resident, own := w.memoryBytes(p)
	return []reading{
		{name + " memory MB", memory, mega(own)},
		{name + " RSS MB", unjudged, mega(resident)},
		{name + " Go heap MB", memory, mega(m["go_memstats_heap_inuse_bytes"])},
		{name + " goroutines", goroutines, m["go_goroutines"]},
		{name + " open files", files, m["process_open_fds"]},
		{name + " CPU s", unjudged, m["process_cpu_seconds_total"]},
		{name + " tasks restarted", unjudged, m["likes_tasks_interrupted_total"]},
	}
}

// checkLeaks fails the test if the API or a processor has goroutines that nothing can wake.
func (w *world) checkLeaks() {
	w.Helper()
	admins := []string{w.apiAdmin}
	for _, p := range w.processors {
		admins = append(admins, p.admin)
	}
	for _, admin := range admins {
		resp, err := http.Get("http://" + admin + "/debug/pprof/goroutineleak?debug=1")
		if err != nil {
			w.Fatal(err)
		}
		profile, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil || !bytes.HasPrefix(profile, []byte("goroutineleak profile: total 0\n")) {
			w.Errorf("the leaked goroutines of %s: %v\n%s", admin, err, profile)
		}
	}
}

// scrape reads /metrics, and returns each metric's sum over its labels.
func (w *world) scrape(admin string) map[string]float64 {
	w.Helper()
	resp, err := http.Get("http://" + admin + "/metrics")
	if err != nil {
		w.Fatal(err)
	}
	defer resp.Body.Close()
	all := make(map[string]float64)
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		line := lines.Text()
		series, text, found := strings.CutLast(line, " ")
		if !found || line[0] == '#' {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			w.Fatalf("metric %q: %v", line, err)
		}
		name, _, _ := strings.Cut(series, "{")
		all[name] += value
	}
	if err := lines.Err(); err != nil {
		w.Fatal(err)
	}
	return all
}

// topicBytes returns the size of each topic on disk as Kafka reports it.
func (w *world) topicBytes() (all []reading) {
	w.Helper()
	dirs, err := w.admin.DescribeAllLogDirs(w.Context(), nil)
	if err != nil {
		w.Fatal(err)
	}
	sizes := make(map[string]int64)
	for _, d := range dirs.Sorted() {
		for topic, partitions := range d.Topics {
			for _, p := range partitions {
				sizes[topic] += p.Size
			}
		}
	}
	for _, t := range topicKinds() {
		r := reading{"topic " + t.name + " MB", unjudged, mega(sizes[t.name])}
		if t.cleaned {
			r.kind = disk
		}
		all = append(all, r)
	}
	return all
}

// folderBytes returns the size of all files below a folder. It tolerates files that
// are created or deleted while it runs.
func folderBytes(w *world, dir string) (sum int64) {
	w.Helper()
	err := filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return ignoreGone(err)
		}
		info, err := e.Info()
		if err == nil {
			sum += info.Size()
		}
		return ignoreGone(err)
	})
	if err != nil {
		w.Fatal(err)
	}
	return sum
}

func ignoreGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// memoryBytes returns a process's resident memory, and the part of it that is not
// shared. The pages of programs and libraries are shared: they are mapped when they
// are first used, and the kernel may drop them at any time. memoryBytes needs Linux.
func (w *world) memoryBytes(p *process) (resident, own float64) {
	w.Helper()
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", p.Cmd.Process.Pid))
	if err != nil {
		w.Fatalf("memory of %s: %v", p.name, err)
	}
	var size, all, shared float64
	if _, err := fmt.Sscan(string(b), &size, &all, &shared); err != nil {
		w.Fatalf("memory of %s: %v", p.name, err)
	}
	page := float64(os.Getpagesize())
	return all * page, (all - shared) * page
}

func mega[N int64 | float64](bytes N) float64 { return float64(bytes) / 1e6 }
