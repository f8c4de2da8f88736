package schedule

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Each line of a script begins with a time in milliseconds. The interval is 100 ms, the budget 1,000 or, in a backlog,
// 100. A transaction may have 5,000 records of 256 bytes, and the first turn has room for 256 of them.
//
//	sums N [empty]               sums of ingestion partition N are folded
//	next FACT… → TURN            the task asks, and must get this answer
//	done [NAME=NUMBER…]          the turn has committed; the names are running, records, took and rest
var scripts = map[string]string{
	"a like after a quiet time does not wait": `
		 37 sums 0
		 37 next running → running 256
		 42 done running=1
		 42 next → nothing`,

	"running counts leave once in an interval": `
		  5 next running → running 256
		 10 done running=1
		 30 next running → wait 70ms
		100 next running → running 256`,

	"running counts wait for the sums of all busy partitions": `
		  5 sums 0
		  7 sums 1
		105 sums 0
		105 next running → wait 45ms
		108 sums 1
		108 next running → running 256`,

	"but only for half an interval": `
		  7 sums 1
		105 sums 0
		150 next running → running 256`,

	"and not for a partition that has no more likes": `
		  5 sums 1
		  7 sums 1 empty
		105 sums 0
		105 next running → running 256`,

	"the two kinds take turns if transactions are slow": `
		  0 next running pane → running 256
		150 done running=10
		150 next running pane → chunk 256
		300 done
		300 next running pane → running 256`,

	"chunks fill the time between two beats": `
		  0 next running pane → running 256
		 10 done running=10
		 10 next running pane → chunk 256
		 60 done
		 60 next running pane → chunk 256
		110 done
		110 next running pane → running 256`,

	"after a chunk, running counts wait for no sums": `
		  7 sums 1
		 10 next pane → chunk 256
		105 done
		105 next running pane → running 256`,

	"running counts rest after a transaction that has waited": `
		  0 next running → running 256
		 80 done running=10 rest=150
		100 next running → wait 130ms
		230 next running → running 256`,

	"a publication does not prolong a rest": `
		  0 next running pane → running 256
		 80 done running=10 rest=150
		 80 next running pane → chunk 256
		200 done rest=200
		200 next running pane → running 256`,

	"the budget is saved up for a second at most": `
		  0 next running crowded → running 1000
		 10 done running=1000
		100 next running crowded → running 100
		110 done running=100
		9000 next running crowded → running 1000`,

	"a resend waits for no beat, and leaves half of the budget": `
		  0 next resend → resend 256
		 10 done running=256
		 10 next resend → resend 254
		 20 done running=254
		 20 next resend → wait 240ms
		 20 next resend running crowded → running 510
		 30 done running=10
		 30 next resend running → wait 70ms`,

	"a resend gets the time that the other kinds leave": `
		  0 next resend running pane → running 256
		 10 done running=10
		 10 next resend running pane → chunk 256
		 20 done
		 20 next resend running → resend 256`,

	"a backlog has large chunks, and few running counts": `
		  0 next running pane behind → running 100
		 10 done running=100
		 10 next running pane behind → chunk 5000`,

	"turns grow on a quick link, and shrink on a slow one": `
		  0 next pane → chunk 256
		  1 done records=256 took=1
		  1 next pane → chunk 2048
		201 done records=2048 took=200
		201 next pane → chunk 512`,

	"turns stay large if two probes are slow too, and those do not use up the interval": `
		400 next running → running 256
		510 done records=256 took=110
		510 next running → running 1
		550 done records=1 took=40
		550 next running pane → running 1
		580 done records=1 took=30
		580 next running pane → running 256`,

	"a replay sends chunks only when it must": `
		  0 next replaying running pane → nothing
		 10 next draining running pane → chunk 256
		 20 done
		 20 next running pane → running 256`,

	"nothing interrupts an import or a repair": `
		  0 next importing running pane → import 256
		 10 done
		 10 next repairing running pane → repair 5000
		 20 done
		 20 next running pane → running 256`,
}

func TestScripts(t *testing.T) {
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			s := Schedule{Budget: 1000, BacklogBudget: 100}
			for line := range strings.Lines(strings.TrimSpace(script)) {
				command, want, _ := strings.Cut(strings.TrimSpace(line), " → ")
				if got := run(t, &s, strings.Fields(command)); got != want {
					t.Fatalf("%s: got %q, want %q", command, got, want)
				}
			}
		})
	}
}

// start is the beginning of an interval.
var start = time.UnixMilli(1_800_000_000_000)

func run(t *testing.T, s *Schedule, words []string) string {
	now := start.Add(time.Duration(number(t, words[0])) * time.Millisecond)
	switch args := words[2:]; words[1] {
	case "sums":
		s.Folded(now, number(t, args[0]), len(args) == 1)
	case "done":
		s.Done(now, result(t, args))
	case "next":
		return describe(s.Next(now, facts(t, args)))
	default:
		t.Fatalf("unknown command %s", words[1])
	}
	return ""
}

func number(t *testing.T, text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func result(t *testing.T, args []string) Result {
	n := make(map[string]int)
	for _, arg := range args {
		name, value, _ := strings.Cut(arg, "=")
		n[name] = number(t, value)
	}
	return Result{
		Running: n["running"], Records: n["records"], Bytes: n["records"] * 256,
		Took: time.Duration(n["took"]) * time.Millisecond, Rest: time.Duration(n["rest"]) * time.Millisecond,
	}
}

func facts(t *testing.T, args []string) Facts {
	f := Facts{Interval: 100 * time.Millisecond, Most: 5000, Record: 256}
	flags := map[string]*bool{
		"running": &f.Running, "resend": &f.Resend, "pane": &f.Pane, "behind": &f.Behind, "crowded": &f.Crowded,
	}
	states := map[string]State{
		"replaying": Replaying, "draining": Draining,
		"importing": Importing, "repairing": Repairing,
	}
	for _, arg := range args {
		switch {
		case flags[arg] != nil:
			*flags[arg] = true
		case states[arg] != Counting:
			f.State = states[arg]
		default:
			t.Fatalf("unknown fact %s", arg)
		}
	}
	return f
}

func describe(turn Turn) string {
	switch {
	case turn.Kind != Nothing:
		names := map[Kind]string{
			Running: "running", Chunk: "chunk", Import: "import", Repair: "repair", Resend: "resend",
		}
		return fmt.Sprint(names[turn.Kind], " ", turn.Records)
	case turn.Wait > 0:
		return fmt.Sprint("wait ", turn.Wait)
	default:
		return "nothing"
	}
}
