//go:build unix

package chaos_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
)

// mutation is a deliberate mistake in a copy of the sources.
type mutation struct {
	name string
	file string // the path, relative to the root of the module
	from string // the text to replace; it must occur exactly once in the file
	to   string
	// chaos injects faults. These faults must reveal the mistake.
	chaos   func(w *world)
	viewers bool // whether the mistake is in VIEWER
}

// mutations returns mistakes that a programmer could make.
func mutations() []mutation {
	return []mutation{
		{
			name: "state written before the commit",
			file: "processor/internal/count/publish.go",
			from: `	position := c.addChunk(c.producer.Begin(), chunk)
`,
			to: `	position := c.addChunk(c.producer.Begin(), chunk)
	head, _, err := c.store.Head()
	if err != nil {
		return err
	}
	c.batch.Reset()
	for _, p := range chunk.Panes {
		for i := range p.Values {
			c.batch.Publish(p.Values[i].ID, &p.Values[i].Video, p.Pane)
		}
	}
	// With an epoch, the task would take the changelog for one that was put back, and discard the store.
	c.batch.SetHead(state.Head{Position: chunk.Position, HasPosition: true, Changelog: head.Changelog, Epoch: window.NoEpoch})
	if err := c.store.Apply(&c.batch); err != nil {
		return err
	}
`,
			chaos: func(w *world) { w.loseCommits(aPublication, someSums) },
		},
		{
			name:  "no fence",
			file:  "processor/internal/commit/producer.go",
			from:  `s.openProducer(ctx, cl, id)`,
			to:    `s.openProducer(ctx, cl, fmt.Sprintf("%s/%d", id, time.Now().UnixNano()))`,
			chaos: (*world).zombie,
		},
		{
			name:    "restore without tombstones",
			file:    "processor/internal/viewer/follow.go",
			from:    `f.rows = append(f.rows, row)`,
			to:      `if row.Exists { f.rows = append(f.rows, row) }`,
			viewers: true,
			chaos: func(w *world) {
				eventually(w.T, settleWithin, "the processors own all tasks", w.settled)
				p := w.pickPairs()
				time.Sleep(2 * pane) // its viewers take some likes back
				w.killAndRestart(p, deleted)
			},
		},
	}
}

// maxTries is the maximum number of runs of a mutant. One run may not be enough, because
// the mistake shows only if a fault happens at the right moment.
const maxTries = 2

// TestMutants builds programs with a mistake in them, runs them under some of the faults of TestKafka,
// and expects the judge to find the mistake. The seed chooses one mistake; with -long,
// all mistakes are tested.
func TestMutants(t *testing.T) {
	s := needKafka(t)
	all := mutations()
	if !*long {
		all = all[s%uint64(len(all)):][:1]
	}
	for _, m := range all {
		t.Run(strings.ReplaceAll(m.name, " ", "-"), func(t *testing.T) {
			bin := programs(t, []program.Edit{m.edit()})
			for try := range maxTries {
				if m.convicted(t, bin, s+uint64(try)) {
					return
				}
			}
			t.Errorf("%d runs did not reveal the mutant: %s", maxTries, m.name)
		})
	}
}

func (m *mutation) edit() program.Edit { return program.Edit{File: m.file, From: m.from, To: m.to} }

// convicted runs the mutant under the faults of m.chaos, and reports whether the judge found a
// violation.
func (m *mutation) convicted(t *testing.T, bin string, seed uint64) (convicted bool) {
	t.Helper()
	t.Run("try", func(t *testing.T) {
		s := shortSetup(seed)
		if s.bin, s.mutant = bin, true; m.viewers {
			s = s.withViewers()
		}
		// Peers and standbys are turned off, because they would hide the mistake. Peers
		// would remove a frozen processor from its groups, so that it stops before it writes
		// anything as a zombie. A standby would take over with a store that the mistake has not affected.
		s.store = append(s.store, "COUNTER_PEER_ADDR=off", "COUNTER_STANDBYS=0")
		w := newWorld(t, s)
		w.addProcessors(3)
		w.startLoad()
		time.Sleep(3 * pane)
		m.chaos(w)
		time.Sleep(3 * pane)
		holds, verdict := w.judge()
		convicted = !holds && (!m.viewers || strings.Contains(verdict, "pairs VIOLATED"))
		t.Logf("the judge on %q:\n%s", m.name, verdict)
	})
	return convicted
}

// TestMutationsFit checks that the mutations still match the sources and
// compile. It needs no broker, so an outdated mutation is noticed without "make test-kafka".
func TestMutationsFit(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	for _, m := range append(mutations(), soakSources...) {
		t.Run(m.name, func(t *testing.T) { program.Go(t, "build", program.Overlay(t, m.edit()), "./"+filepath.Dir(m.file)) })
	}
}
