//go:build unix

package chaos_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/load"
)

// kind is the sort of resource that a number measures. The kind determines how much growth is negligible.
type kind int

const (
	unjudged   kind = iota // a resource that grows by design, or that belongs to Kafka
	memory                 // MB
	goroutines             // number of goroutines
	files                  // number of open files
	disk                   // MB
	served                 // goroutines or open files of the API; their number depends on the load generator
)

// negligible holds, for each kind, the amount of growth that is ignored. A garbage collector, a connection
// or a half-full segment may cause that much growth. The amount for the API is larger, because the load
// generator opens more connections when the machine is busy. The API has one goroutine per connection,
// and a second goroutine while it answers a request.
var negligible = map[kind]float64{memory: 8, goroutines: 5, files: 10, disk: 8, served: load.MaxConnections}

// tolerated is the relative growth that is ignored, as a fraction of the mean of the measured quantity.
const tolerated = 0.10

// row holds the values of one measured quantity over time.
type row struct {
	name   string
	kind   kind
	values []float64 // one per sample
}

// history holds all samples.
type history struct {
	settled time.Duration // samples before this time are not judged
	samples []time.Duration
	rows    []*row
}

func (h *history) add(at time.Duration, all []reading) {
	h.samples = append(h.samples, at)
	for i, r := range all {
		if i == len(h.rows) {
			h.rows = append(h.rows, &row{name: r.name, kind: r.kind})
		}
		h.rows[i].values = append(h.rows[i].values, r.value)
	}
}

func (h *history) last() time.Duration {
	if len(h.samples) == 0 {
		return 0
	}
	return h.samples[len(h.samples)-1].Round(time.Second)
}

// growth fits a straight line to the samples since h.settled, by least squares. It
// returns the line's rise from h.settled to the last sample, and the mean of the fitted samples.
func (h *history) growth(r *row) (grown, mean float64) {
	var n, sumT, sumV, sumTT, sumTV float64
	for i, at := range h.samples {
		if at < h.settled {
			continue
		}
		t, v := at.Seconds(), r.values[i]
		n, sumT, sumV, sumTT, sumTV = n+1, sumT+t, sumV+v, sumTT+t*t, sumTV+t*v
	}
	spread := n*sumTT - sumT*sumT
	if n < 2 || spread == 0 {
		return 0, sumV / math.Max(n, 1)
	}
	slope := (n*sumTV - sumT*sumV) / spread
	return slope * (h.samples[len(h.samples)-1] - h.settled).Seconds(), sumV / n
}

// flat reports whether a row has stayed level since h.settled. A row is level if its fitted
// line rises by less than a tenth of the mean, or by a negligible amount. A row of
// the kind unjudged always counts as flat.
func (h *history) flat(r *row) bool {
	grown, mean := h.growth(r)
	return r.kind == unjudged || grown < math.Max(tolerated*mean, negligible[r.kind])
}

// grown returns the names of the rows that are not flat.
func (h *history) grown() (names []string) {
	for _, r := range h.rows {
		if !h.flat(r) {
			names = append(names, r.name)
		}
	}
	return names
}

// table formats each row: its values at six evenly spaced times, its growth, and whether it is flat.
func (h *history) table(span time.Duration) string {
	var b strings.Builder
	b.WriteString("| minute |")
	var marks []int
	for i := range 6 {
		at := time.Duration(i+1) * span / 6
		fmt.Fprintf(&b, " %.3g |", at.Minutes())
		marks = append(marks, h.at(at))
	}
	b.WriteString(" growth | |\n|---|" + strings.Repeat("---|", len(marks)+2) + "\n")
	for _, r := range h.rows {
		fmt.Fprintf(&b, "| %s |", r.name)
		for _, i := range marks {
			if i < 0 {
				b.WriteString(" |")
				continue
			}
			fmt.Fprintf(&b, " %.3g |", r.values[i])
		}
		grown, _ := h.growth(r)
		verdict := map[bool]string{true: "flat", false: "GROWS"}[h.flat(r)]
		if r.kind == unjudged {
			verdict = ""
		}
		fmt.Fprintf(&b, " %+.2g | %s |\n", grown, verdict)
	}
	return b.String()
}

// csv returns all samples, with a column per row.
func (h *history) csv() []byte {
	b := []byte("seconds")
	for _, r := range h.rows {
		b = append(b, ","+r.name...)
	}
	for i, at := range h.samples {
		b = fmt.Appendf(append(b, '\n'), "%.0f", at.Seconds())
		for _, r := range h.rows {
			b = fmt.Appendf(b, ",%g", r.values[i])
		}
	}
	return append(b, '\n')
}

// at returns the index of the first sample at or after an instant, or −1 if there
// is none yet.
func (h *history) at(instant time.Duration) int {
	for i, at := range h.samples {
		if at >= instant {
			return i
		}
	}
	return -1
}

// topicKinds returns the topics, and for each whether it is cleaned. A topic is cleaned if Kafka compacts
// it, or if a processor deletes the records that are no longer needed. Topics that are not cleaned keep
// records for a day or longer, and grow until the first records expire.
func topicKinds() []struct {
	name    string
	cleaned bool
} {
	t := judge.DefaultTopics().WithViewers()
	return []struct {
		name    string
		cleaned bool
	}{
		{t.Positions, true}, {t.Repartition, true}, {t.Changelog, true}, {t.Live, true}, {t.Pairs, true},
		{"__consumer_offsets", true}, {"__transaction_state", true},
		{t.Ingestion, false}, {t.Dead, false}, {t.Finals[0], false}, {t.Finals[1], false}, {t.Finals[2], false},
		{t.Intents, false},
	}
}

// TestFlat shows that the soak test accepts harmless changes and detects leaks.
func TestFlat(t *testing.T) {
	const samples = 360 // the samples of one hour
	noise := func(i int) float64 { return float64(i*7919%13) / 13 }
	for _, c := range []struct {
		name string
		kind kind
		at   func(i int) float64
		want bool
	}{
		{"level", memory, func(int) float64 { return 100 }, true},
		{"noise", memory, func(i int) float64 { return 100 + 40*noise(i) }, true},
		{"growth only before the system has settled", memory, func(i int) float64 { return float64(min(i, 60)) }, true},
		{"a sawtooth pattern", disk, func(i int) float64 { return 30 + float64(i%36) }, true},
		{"falling", memory, func(i int) float64 { return 500 - float64(i) }, true},
		{"a leak under noise", memory, func(i int) float64 { return 100 + float64(i)/12 + 40*noise(i) }, false},
		{"a leak that begins late", memory, func(i int) float64 { return 100 + max(0, float64(i-200)) }, false},
		{"a leak of one goroutine per minute", goroutines, func(i int) float64 { return 50 + float64(i/6) }, false},
		{"more connections on a busy machine", served, func(i int) float64 { return 60 + float64(i/12) }, true},
		{"a leak of one goroutine per 3,000 requests", served,
			func(i int) float64 { return 60 + float64(i*10)/3 }, false},
		{"a leak of one open file per minute", files, func(i int) float64 { return 40 + float64(i/6) }, false},
		{"a disk that fills", disk, func(i int) float64 { return float64(i) }, false},
		{"growth by design", unjudged, func(i int) float64 { return float64(i) }, true},
	} {
		h := &history{settled: samples / 6 * sampleEvery}
		for i := range samples {
			h.add(time.Duration(i)*sampleEvery, []reading{{c.name, c.kind, c.at(i)}})
		}
		if got := h.flat(h.rows[0]); got != c.want {
			grown, mean := h.growth(h.rows[0])
			t.Errorf("%s: flat %v, want %v (growth %.3g, mean %.3g)", c.name, got, c.want, grown, mean)
		}
	}
}
