//go:build unix

package chaos_test

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"
)

// reportEvery is the number of kills between two lines of progress.
const reportEvery = 10

// TestKills makes random processors fail, one after the other, while likes arrive. The flag -kills
// sets the number of failures. In most cases the test kills the processor; in the other cases it simulates
// the failure of the processor's whole machine. The test lets the system settle after each failure, so that
// each standstill of the counts has a single cause.
func TestKills(t *testing.T) {
	s := shortSetup(needKafka(t))
	if *kills == 0 {
		t.Skip("this test needs a number in the flag -kills; run it with make test-kafka-kills")
	}
	s.bin = programs(t, nil)
	w := newWorld(t, s)
	w.addProcessors(3)
	w.startLoad()
	time.Sleep(3 * pane)
	began := time.Now()
	for n := 1; n <= *kills; n++ {
		if w.random.IntN(4) == 0 {
			w.loseMachine()
		} else {
			w.kill([]int{kept, kept, deleted, damaged}[w.random.IntN(4)])
		}
		w.settle()
		if n%reportEvery == 0 || n == *kills {
			w.Logf("%d of %d kills after %v\n%s", n, *kills, time.Since(began).Round(time.Second), w.standstillTimes())
		}
	}
	w.calm()
	w.checkLoad()
	time.Sleep(10 * pane)
	w.checkProcesses()
	w.mustHold()
}

// loseMachine simulates the failure of a processor's machine: the processor's connections fall
// silent, but stay open. After the takeover, a new processor is started on the old processor's disk.
func (w *world) loseMachine() {
	w.Helper()
	p := w.pickOwner()
	w.Logf("the machine of %v dies", p)
	w.interrupt("machine", p)
	p.signal(syscall.SIGSTOP)
	eventually(w.T, 40*time.Second, "other processors own all partitions of the lost machine", func() bool {
		return len(p.leads(partitionID))+len(p.leads(countID)) == 0
	})
	p.process.kill()
	p.start()
}

// standstillTimes describes how long counts stood still, by kind of interruption.
// Each time is measured from the interruption to the next count in a partition that the
// interrupted processor had led.
func (w *world) standstillTimes() (text string) {
	times := make(map[string][]time.Duration)
	var kinds []string
	for _, s := range w.standstills {
		for _, partition := range s.lost {
			next, there := w.watch.After(partition, s.from)
			if !there {
				continue // the partition has no new count yet
			}
			if !slices.Contains(kinds, s.what) {
				kinds = append(kinds, s.what)
			}
			times[s.what] = append(times[s.what], next.Written.Sub(s.from))
		}
	}
	for _, kind := range kinds {
		all := times[kind]
		slices.Sort(all)
		at := func(part float64) int64 { return all[int(part*float64(len(all)-1))].Milliseconds() }
		text += fmt.Sprintf("standstill after %-8s %4d partitions, p50 %5d ms, p90 %5d ms, p99 %5d ms, max %5d ms\n",
			kind+":", len(all), at(0.5), at(0.9), at(0.99), at(1))
	}
	return text
}
