package pace

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"time"
)

// decision is a transaction that a processor of 0.11.0 has committed, and what that processor decided afterward.
type decision struct {
	at time.Duration
	Transaction
	interval, rest time.Duration
	tooMany        bool
}

// recorded reads a file with one decision on each line. The processors ran under fake time, with the default
// intervals, while the rate of likes and the delays of the link to the broker changed every few seconds.
func recorded(t *testing.T, name string) (all []decision) {
	file, err := os.Open("testdata/" + name + ".txt.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(text)
	for {
		var d decision
		_, err := fmt.Fscanln(lines, &d.at, &d.Partition, &d.Took, &d.Large, &d.Running, &d.interval, &d.rest, &d.tooMany)
		if errors.Is(err, io.EOF) && len(all) > 0 {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		d.Counts = d.Running >= 0 // PARTITION has -1
		all = append(all, d)
	}
}

// A pacer takes a load for heavy a few transactions sooner than the recorded processors, and for up to two seconds
// longer. It also doubles the interval under such a load. All other decisions must be the same.
func TestDecidesAsRecorded(t *testing.T) {
	for name, config := range map[string]Config{"narrow": narrow, "wide": wide} {
		p := Pacer{Config: config}
		for i, want := range recorded(t, name) {
			now := start.Add(want.at)
			p.Observe(now, want.Transaction)
			chosen := p.Choose(now, configured, false)
			got := decision{want.at, want.Transaction, chosen.Interval, p.Rest(want.Took), p.TooMany(now)}
			if !config.Wide && now.Before(p.heavyUntil) && chosen.Interval > want.interval {
				got.interval = want.interval
			}
			if got != want {
				t.Fatalf("%s, line %d: got %+v, want %+v", name, i+1, got, want)
			}
		}
	}
}
