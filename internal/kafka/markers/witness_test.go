package markers

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The transaction has epoch 5. A log has records (r), commits (c) and aborts (a) with their epochs, records of
// another producer (x), and deleted offsets (-).
func TestWitness(t *testing.T) {
	for log, want := range map[string][2]Outcome{ // in the task's own partition, and in another
		"r4 c5 r5 x5 c6 r6 a7": {Committed, Committed},
		"r4 c5 r5 a6 r7 c8":    {Aborted, Aborted},
		"r5 r7 c8":             {Committed, Committed}, // its marker was lost too, and the next one has ended it
		"- r5 - c6":            {Committed, Committed},
		"r4 c5 r7 c8":          {Aborted, Unknown},
		"- r4 c5 x5":           {Aborted, Unknown},
		"r4 c5 - c6 r7 c8":     {Committed, Committed},
		"r4 c5 r6 a7":          {Committed, Committed}, // it wrote elsewhere, and its producer went on
		"r4 c5 - a6 r7 c8":     {Unknown, Unknown},
		"r5 r6 a7":             {Aborted, Aborted}, // the rest must follow the position, which is lost
		"- x5 r7 c8":           {Unknown, Unknown},
		"r4 c5 r5":             {Unknown, Unknown},
		"r5 c5 r5 a6":          {Unknown, Unknown},     // transaction.version 1
		"r5 c5 r7":             {Committed, Committed}, // an operator has finished it here
		"x5 x5 r7 c8":          {Unknown, Unknown},     // a resize has replaced the topic
		"":                     {Unknown, Unknown},
	} {
		w := witness{producer: 1, epoch: 5, unique: log != "r5 c5 r5 a6"}
		for offset, word := range strings.Fields(log) {
			if word == "-" {
				continue
			}
			r := &kgo.Record{Offset: int64(offset), ProducerID: 1, ProducerEpoch: int16(word[1] - '0')}
			switch word[0] {
			case 'x':
				r.ProducerID = 2
			case 'c':
				r.Key = []byte(commitMarker)
			}
			if !w.step(r, word[0] == 'c' || word[0] == 'a') {
				break
			}
		}
		own, _ := w.verdict(true)
		other, _ := w.verdict(false)
		if got := [2]Outcome{own, other}; got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}
