package window_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// importer is a fleet that gets parcels, and no likes.
type importer struct {
	*resizedFleet
	t   *testing.T
	rng *rand.Rand
}

func newImporter(t *testing.T, seed uint64) importer {
	r := &resizing{t: t, rng: rand.New(rand.NewPCG(seed, 0)), ending: true}
	f := r.fleet(1 + r.rng.IntN(3))
	r.commit(f) // a resize needs a watermark
	return importer{f, t, r.rng}
}

func (f importer) positions() (all []*window.Position) {
	for _, q := range f.parts {
		pos := q.counter.Position()
		all = append(all, &pos)
	}
	return all
}

// pack cuts totals, which are in the order of their ids, into the parcels of all partitions.
func (f importer) pack(id window.ImportID, totals []window.ImportedTotal) (all [][]byte) {
	for p, pos := range f.positions() {
		open := window.Parcel{Import: id, Partitions: len(f.parts), Partition: p}
		if id.Purpose() == window.Corrects {
			open.Base = pos.Imports.Steps
		}
		seal := func(through string) {
			open.Through = through
			all = append(all, open.Append(nil))
			open.After, open.Totals = through, nil
		}
		for _, t := range totals {
			if likes.Partition([]byte(t.ID), len(f.parts)) != p {
				continue
			}
			if open.Totals = append(open.Totals, t); f.rng.IntN(3) == 0 {
				seal(t.ID)
			}
		}
		seal(window.AllVideos)
	}
	return all
}

// deliver lets COUNT take one step with a parcel, and returns the videos that have changed.
func (f importer) deliver(value []byte, limit int) (p *window.Parcel, changed []string) {
	p, err := window.ParseParcel(value)
	if err != nil {
		f.t.Fatal(err)
	}
	if p.Partitions != len(f.parts) || !p.Continues(&f.positions()[p.Partition].Imports) {
		return p, nil
	}
	q := f.parts[p.Partition]
	step, err := q.counter.PlanImport(q.store, p, limit)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, v := range step.Values {
		q.store.videos[v.ID], changed = v.Video, append(changed, v.ID)
	}
	q.counter.ApplyImport(step)
	return p, changed
}

// setImports writes a position in the place of a task.
func (q *resizedPart) setImports(m window.Imports) {
	pos := q.counter.Position()
	pos.Imports = m
	q.counter = window.NewCounter(pos)
}

func (f importer) resizeAtRandom() {
	if err := f.resize(1+f.rng.IntN(3), window.MaxBatch); err != nil {
		f.t.Fatal(err)
	}
}

// correcting is an importer, with an oracle of corrections.
type correcting struct {
	importer
	sent     [][]byte // all parcels so far
	want     map[string]account
	versions map[string]int                     // by video: how often it was changed
	began    map[window.ImportID]map[string]int // by correction: the versions from which it was worked out
}

var correctedVideos = []string{"ant", "bee", "cat", "dog", "eel", "fox"}

// begin sends an import or a correction. It returns the parcels, and the accounts that they aim at.
func (c *correcting) begin(corrects bool) ([][]byte, map[string]account) {
	name := [12]byte{1: byte(len(c.sent)), 2: byte(len(c.sent) >> 8)}
	id, aim := window.ImportID(append(name[:], "adds"...)), map[string]account{}
	if corrects {
		id = window.Corrects.ID(name)
		c.began[id] = maps.Clone(c.versions)
	}
	var totals []window.ImportedTotal
	for _, video := range correctedVideos {
		t := window.ImportedTotal{ID: video, Total: c.rng.Int64N(99) - 9}
		if corrects {
			t.Share = c.rng.Int64N(99) - 9
		}
		totals, aim[video] = append(totals, t), c.want[video].plus(t.Total, t.Share)
	}
	parcels := c.pack(id, totals)
	c.sent = append(c.sent, parcels...)
	return parcels, aim
}

// arrive delivers a parcel. A correction may change only a video that nothing has changed since it began.
func (c *correcting) arrive(value []byte, limit int) *window.Parcel {
	p, changed := c.deliver(value, limit)
	for _, t := range p.Totals {
		if !slices.Contains(changed, t.ID) {
			continue
		}
		if began, ok := c.began[p.Import]; ok && began[t.ID] != c.versions[t.ID] {
			c.t.Fatalf("%+v has changed %s, which has changed since the correction began", p, t.ID)
		}
		c.versions[t.ID]++
		c.want[t.ID] = c.want[t.ID].plus(t.Total, t.Share)
	}
	return p
}

func (c *correcting) erase(video string) {
	q := c.parts[likes.Partition([]byte(video), len(c.parts))]
	pos := q.counter.Position()
	q.setImports(pos.Imports.With())
	delete(q.store.videos, video)
	delete(c.want, video)
	c.versions[video]++
}

// Parcels of several corrections and imports are lost, repeated and applied in part, between erasures and resizes.
func TestCorrectionsApplyOnce(t *testing.T) {
	overtaken := 0
	for seed := range uint64(300) {
		c := &correcting{
			importer: newImporter(t, seed), want: map[string]account{}, versions: map[string]int{},
			began: map[window.ImportID]map[string]int{},
		}
		c.begin(true)
		for range 80 {
			switch x := c.rng.IntN(40); {
			case x < 4:
				c.begin(x > 0)
			case x < 5:
				c.erase(correctedVideos[c.rng.IntN(len(correctedVideos))])
			case x < 6:
				c.resizeAtRandom()
			default: // mostly a recent parcel
				c.arrive(c.sent[len(c.sent)-1-c.rng.IntN(min(len(c.sent), 3*x))], 1+c.rng.IntN(3))
			}
		}
		// A command that sends its parcels again learns that they are applied, or that they never will be.
		for _, value := range c.sent {
			p := c.arrive(value, 100)
			if p.Partitions != len(c.parts) {
				continue
			}
			if m := &c.positions()[p.Partition].Imports; p.Overtaken(m) {
				overtaken++
			} else if m.Through(p.Import, p.Partition, p.Partitions) < p.Through {
				t.Fatalf("seed %d: %+v is neither applied nor overtaken at %+v", seed, p, m)
			}
		}
		// No old parcel gets in the way of a new correction.
		parcels, aim := c.begin(true)
		for _, value := range parcels {
			c.arrive(c.sent[c.rng.IntN(len(c.sent))], 1)
			c.arrive(value, 100)
		}
		if got := c.accounts(); !maps.Equal(got, aim) || !maps.Equal(got, c.want) {
			t.Fatalf("seed %d: got %v; the correction aims at %v, and the parcels add up to %v", seed, got, aim, c.want)
		}
	}
	if overtaken < 100 {
		t.Errorf("only %d parcels were overtaken: the test covers too little", overtaken)
	}
}

// forgetting is an importer whose positions are nearly full of finished imports. Imports have numbers.
type forgetting struct {
	importer
	next   int
	killed map[int]bool
	added  map[string]bool // by import and video
}

func importNumber(n int) window.ImportID { return window.ImportID{1: byte(n), 2: byte(n >> 8)} }

func newForgetting(t *testing.T, seed uint64) *forgetting {
	f := &forgetting{newImporter(t, seed), window.MaxImports - 2, map[int]bool{}, map[string]bool{}}
	for p, q := range f.parts {
		m := window.Imports{Steps: 1}
		for n := range f.next {
			m.Receipts = append(m.Receipts, window.Receipt{
				Import: importNumber(n), Partitions: len(f.parts), Partition: p, Through: window.AllVideos,
			})
		}
		q.setImports(m)
	}
	return f
}

// run runs an import. If it is killed, some of its parcels are lost, and the last one always.
func (f *forgetting) run(n int, killed bool) {
	var totals []window.ImportedTotal
	for _, video := range correctedVideos {
		totals = append(totals, window.ImportedTotal{ID: video, Total: 1})
	}
	parcels := f.pack(importNumber(n), totals)
	for i, value := range parcels {
		if killed && i > 0 && f.rng.IntN(3) == 0 || killed && i == len(parcels)-1 {
			continue
		}
		_, changed := f.deliver(value, 100)
		for _, video := range changed {
			key := fmt.Sprint(n, video)
			if f.added[key] {
				f.t.Fatalf("import %d is added to %s twice", n, video)
			}
			f.added[key] = true
		}
	}
	if delete(f.killed, n); killed && len(parcels) > 1 {
		f.killed[n] = true
	}
}

// Killed imports make partitions forget old ones at different moments. An old import must look finished as long as
// any partition knows it, so that it is added again everywhere or nowhere. A killed one must look unfinished.
func TestForgettingImports(t *testing.T) {
	race.SkipSlow(t)
	uneven := 0
	for seed := range uint64(25) {
		f := newForgetting(t, seed)
		for range 12 {
			switch x, killed := f.rng.IntN(8), slices.Sorted(maps.Keys(f.killed)); {
			case x == 0:
				f.resizeAtRandom()
			case x == 1 && len(killed) > 0:
				f.run(killed[0], false)
			default:
				f.run(f.next, x < 5)
				f.next++
			}
			uneven += f.check(seed)
		}
		if got := window.UnfinishedImports(f.positions()); len(got) != len(f.killed) {
			t.Fatalf("seed %d: %v are unfinished, want %v", seed, got, f.killed)
		}
	}
	if uneven < 20 {
		t.Errorf("only %d imports were forgotten in some partitions: the test covers too little", uneven)
	}
}

// check checks the oldest and the killed imports, and returns how many only some partitions have forgotten.
func (f *forgetting) check(seed uint64) (uneven int) {
	positions := f.positions()
	knowing := func(n int) (partitions int) {
		for _, pos := range positions {
			if slices.ContainsFunc(pos.Imports.Receipts, func(r window.Receipt) bool { return r.Import == importNumber(n) }) {
				partitions++
			}
		}
		return partitions
	}
	for n := range 16 {
		known := knowing(n)
		if finished := window.ImportFinished(positions, importNumber(n)); finished != (known > 0) {
			f.t.Fatalf("seed %d: %d partitions know the old import %d; finished: %v", seed, known, n, finished)
		}
		if known > 0 && known < len(positions) {
			uneven++
		}
	}
	for n := range f.killed {
		if knowing(n) == 0 || window.ImportFinished(positions, importNumber(n)) {
			f.t.Fatalf("seed %d: the killed import %d is forgotten, or looks finished", seed, n)
		}
	}
	return uneven
}
