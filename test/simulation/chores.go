package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/format/pairs"
)

// dormant is the number of further likers, who get their pairs only from imports.
const dormant = 12

func (p *plan) has(chore string) bool { return slices.Contains(p.chores, chore) }

// drifts reports whether a chore may correct the total of a video, or lower it outside of windows. The oracle cannot
// tell which of its final counts came before that, and so checks only the last total.
func (w *world) drifts(video string) bool {
	return w.plan.has("failover") || w.plan.has("repair") && slices.Contains(drifting, video) ||
		video != botted && slices.Contains(choreVideos, video)
}

var drifting = []string{doomed, "video-00", "video-04", "video-05"}

// tryChores runs imports, repairs and merges while faults strike. They may fail.
func (w *world) tryChores() {
	rng := w.rand("chores", 0)
	for end, rows := time.Now().Add(w.plan.chaos), 0; len(w.plan.chores) > 0 && time.Now().Before(end); rows += 4 {
		time.Sleep(rng.around(4 * time.Second))
		switch pick(rng, w.plan.chores) {
		case "import":
			w.note("an import ends: %v", w.try(rng, w.importing(w.file(rows), rng)))
		case "repair":
			w.drift(rng)
			w.note("a repair ends: %v", w.try(rng, repairing))
		case "merge":
			if len(w.plan.interferences) == 0 { // a topic that is deleted later may take half a transfer along
				ids, i := []string{oldName, newName}, rng.IntN(2)
				w.halfway(rng, 2*w.mergeWrites(), w.merging(ids[i], ids[1-i]))
			}
		}
	}
}

// chore does a chore to its end.
func (w *world) chore(name string, rng random) {
	switch name {
	case "import":
		for _, rows := range []int{50, 50, 70} {
			file := w.file(rows)
			w.finish(rng, "import --pairs", w.importing(file, rng))
			w.imported = file
		}
	case "repair":
		for p := range int32(w.plan.viewerPartitions) {
			w.crowd.send(p, pairs.Intent{Op: pairs.Open, Video: doomed}) // a repair leaves out a closed video
		}
		w.drift(rng)
		time.Sleep(resumed) // after the faults, a task of VIEWER may take this long to open the video
		var both sync.WaitGroup
		for i := range 2 {
			both.Go(func() { w.finish(w.rand("repair", i), "repair", repairing) })
		}
		both.Wait()
		w.repaired = true
	case "merge":
		w.merge(rng)
	case "unlike":
		w.unlike(rng)
	case "backup":
		w.backUp(rng)
	case "failover":
		w.counters.add("failovers")
		w.interfere("adopt")
	default:
		panic("simulation: no such chore: " + name)
	}
}

// finish is like [world.operate], for a command that finds the processors running.
func (w *world) finish(rng random, name string, run command) {
	if err := w.operate(rng, name, run); err != nil {
		w.addViolation("%s: %v", name, err)
	}
}

// file returns the first rows of a site's old table, sorted. Some rows repeat, and some pairs are also clicked.
func (w *world) file(rows int) []pair {
	rng, file := w.rand("file", 0), make([]pair, rows)
	videos := slices.DeleteFunc(w.crowd.likedVideos(), func(v string) bool { return v == doomed })
	for i := range file {
		file[i] = pair{liker(w.plan.likers + dormant - 1 - rng.IntN(dormant+3)), pick(rng, append(videos, unclicked))}
	}
	slices.SortFunc(file, func(a, b pair) int { return cmp.Or(cmp.Compare(a.who, b.who), cmp.Compare(a.video, b.video)) })
	return slices.Compact(file)
}

// importing returns the command that imports a file. Meanwhile, viewers take back some of its pairs.
func (w *world) importing(file []pair, rng random) command {
	// Keeping the totals moves a share's drift to the other likes. Only these worlds have none before their imports.
	keepTotals := w.plan.has("failover") && rng.oneIn(3)
	return func(ctx context.Context, f *fleet.Fleet, line *wire) error {
		path := writePairs(file)
		defer os.Remove(path)
		line.add(w.takingBack(file, rng))
		if keepTotals {
			return f.Force().ImportCountedPairsFile(ctx, path)
		}
		return f.Force().ImportPairsFile(ctx, path)
	}
}

// writePairs returns the path of a temporary file with the pairs.
func writePairs(file []pair) string {
	rows := [][]string{{"viewer", "video", "time"}}
	for _, p := range file {
		rows = append(rows, []string{p.who, p.video, "1999-07-01T10:00Z"})
	}
	out, err := os.CreateTemp("", "simulation-*.csv")
	if err == nil {
		err = errors.Join(csv.NewWriter(out).WriteAll(rows), out.Close())
	}
	if err != nil {
		panic(err)
	}
	return out.Name()
}

// takingBack returns a trigger at which viewers take back some of a file's pairs. It holds a request of the import up,
// so that some of their intents overtake that request.
func (w *world) takingBack(file []pair, rng random) *trigger {
	var sends []func()
	for _, p := range file {
		if !rng.oneIn(8) {
			continue
		}
		in, after := pairs.Intent{Op: pairs.Unlike, Viewer: p.who, Video: p.video}, rng.N(20*w.plan.latency)
		if rng.oneIn(10) {
			in.Op, in.Video = pairs.Erase, ""
		}
		sends = append(sends, func() { time.Sleep(after); w.crowd.send(w.owner(p.who), in) })
	}
	match := anyWrite.nth(0)
	if rng.oneIn(2) {
		match = anyRequest.nth(rng.IntN(50))
	}
	return &trigger{match: match, stays: true, fire: func() {
		for _, send := range sends {
			w.crowd.busy.Go(send)
		}
		time.Sleep(10 * w.plan.latency)
	}}
}

func repairing(ctx context.Context, f *fleet.Fleet, _ *wire) error {
	return f.Force().Repair(ctx)
}

// drift changes the viewers' shares of some videos, as if pairs were lost or had come back.
func (w *world) drift(rng random) {
	if w.plan.has("failover") {
		return // the lag of the copy does it
	}
	for _, video := range drifting {
		n := pick(rng, []int64{-3, 2, 7})
		r := &kgo.Record{Value: []byte(video), Headers: []kgo.RecordHeader{
			{Key: "count", Value: strconv.AppendInt(nil, n, 10)}, {Key: "viewer-share", Value: []byte(clicked)},
		}}
		w.crowd.account(video, n, w.crowd.produce(r) == nil)
	}
}

// restored is what a backup has become in an empty world.
type restored struct {
	from, to time.Time // when the backup was made
	books    map[string]account
}

// backUp makes a backup, and restores it into a new world. The pairs there count as answers to reads.
func (w *world) backUp(rng random) {
	var file bytes.Buffer
	var r restored
	before := w.observer.snapshot()
	w.finish(rng, "backup", func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		file.Reset()
		r.from = time.Now()
		return f.Force().Backup(ctx, &file)
	})
	r.to = time.Now().Add(time.Second) // by then, the observer has all that the backup has read

	p := quiet()
	p.seed, p.pane, p.latency = w.plan.seed, w.plan.pane, w.plan.latency
	p.likers, p.viewerPartitions, p.repartitionPartitions = w.plan.likers, 1+rng.IntN(3), 1+rng.IntN(3)
	to := newWorld(p)
	defer to.close()
	to.verbose = w.verbose
	to.start(1)
	for range 2 {
		to.finish(rng, "restore", func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
			return f.Restore(ctx, bytes.NewReader(file.Bytes()))
		})
	}
	to.waitForWindows()
	to.stopProcessors()

	j := &judge{w: to, snapshot: to.observer.snapshot(), erased: map[string]int64{}}
	if finals := j.finals(); len(finals) > 0 {
		j.addViolation("I15: there are final counts: %v", finals)
	}
	r.books = j.books()
	for _, v := range slices.Concat(to.violations, j.verdict) {
		w.addViolation("%s (in the world of the restore)", v)
	}
	w.restored = append(w.restored, r)
	w.mu.Lock()
	defer w.mu.Unlock()
	liked := j.liked()
	for n := range p.likers + dormant {
		read := reading{host: "the restored world", liker: liker(n)}
		for _, intent := range before.read(topicPartition{pairs.DefaultIntents, w.owner(read.liker)}) {
			read.next = intent.Offset + 1
		}
		for video, at := range liked[read.liker] {
			read.likes = append(read.likes, pairs.Liked{Video: video, At: at})
		}
		w.readings = append(w.readings, read)
	}
}
