package simulation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/format/pairs"
)

// The chores "merge" and "unlike" have videos and likers of their own, so the judge knows what they must end with
// without believing anything that a command has sent.
const (
	oldName, newName = "old-name", "new-name"
	botted           = "botted"   // its likes are taken back, and that is undone
	mistaken         = "mistaken" // its likes are imported, and taken back
	fans             = 8          // the likers, who come after the dormant ones
)

var choreVideos = []string{oldName, newName, botted, mistaken}

func (w *world) fan(n int) string { return liker(w.plan.likers + dormant + n) }

// fanClicks sends a fan's click, and returns once Kafka has it.
func (w *world) fanClicks(op pairs.Op, n int, video string) {
	r := &kgo.Record{
		Topic: pairs.DefaultIntents, Partition: w.owner(w.fan(n)),
		Key: []byte(w.fan(n)), Value: pairs.Intent{Op: op, Video: video}.AppendValue(nil),
	}
	if err := w.crowd.intents.ProduceSync(context.Background(), r).FirstErr(); err != nil {
		w.addViolation("a fan's click: %v", err)
	}
}

// prepareChores gives the videos of the chores their likes, before any fault strikes.
func (w *world) prepareChores() {
	if w.plan.has("merge") {
		for n := range 4 {
			w.fanClicks(pairs.Like, n, oldName)
			w.fanClicks(pairs.Like, n+2, newName)
		}
		imported := &pairs.Parcel{Rows: []pairs.Row{{Viewer: w.fan(6), Video: oldName, At: 1}}}
		w.crowd.send(w.owner(w.fan(6)), pairs.Intent{Op: pairs.Add, Parcel: imported})
		w.crowd.putLikes(0, oldName, time.Now(), 5)
		w.crowd.putLikes(0, newName, time.Now(), 3)
	}
	for n := 0; n < 4 && w.plan.has("unlike"); n++ {
		w.fanClicks(pairs.Like, n, botted)
	}
}

var anyWrite = requests{"any write", func(f *frame) bool { return f.key == kmsg.Produce.Int16() }}

// halfway runs a command, and kills it at one of its first writes.
func (w *world) halfway(rng random, writes int, run command) {
	if w.runUntil(&trigger{match: anyWrite.nth(rng.IntN(writes)), after: rng.oneIn(2)}, true, run) != nil {
		w.counters.add("chores that ended halfway")
	}
}

// atOnce starts commands at about the same time. Each is killed halfway, and then repeated until it succeeds.
func (w *world) atOnce(rng random, name string, writes int, commands ...command) {
	var all sync.WaitGroup
	for _, run := range commands {
		rng := w.rand(name, rng.IntN(1<<20))
		all.Go(func() {
			time.Sleep(rng.N(time.Second))
			w.halfway(rng, writes, run)
			w.finish(rng, name, run)
		})
	}
	all.Wait()
}

// mergeWrites is about how many writes a merge makes.
func (w *world) mergeWrites() int { return 4*w.plan.repartitionPartitions + 1 }

// merging returns the command that merges two videos, once no other merge is in its way.
func (w *world) merging(from, to string) command {
	return func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		for {
			err := f.Merge(ctx, from, to)
			if err == nil || !strings.Contains(err.Error(), "only one merge") || !w.healed.Load() {
				return err
			}
			if w.counters.add("merges that were refused"); !sleep(ctx, 5*time.Second) {
				return err
			}
		}
	}
}

// merge runs opposite and equal merges at once. During the last one, a fan takes back a like of the old id.
func (w *world) merge(rng random) {
	forth, back := w.merging(oldName, newName), w.merging(newName, oldName)
	w.atOnce(rng, "merge", w.mergeWrites(), forth, back, forth)
	var click sync.WaitGroup
	delay := rng.N(4 * time.Second)
	click.Go(func() { time.Sleep(delay); w.fanClicks(pairs.Unlike, 0, oldName) })
	w.halfway(rng, w.mergeWrites(), forth)
	click.Wait()
	w.finish(rng, "merge", forth)
	w.finish(rng, "status", func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		status, err := f.Look(ctx)
		if err == nil && strings.Contains(fmt.Sprint(status.Warnings), "counter merge") {
			w.addViolation("I16: all merges have succeeded, but the status says %v", status.Warnings)
		}
		return err
	})
}

// unlike takes back a bot's likes and a wrong import, and undoes the former.
func (w *world) unlike(rng random) {
	folder, err := os.MkdirTemp("", "simulation-")
	defer os.RemoveAll(folder)
	wrong, saved := filepath.Join(folder, "wrong.csv"), filepath.Join(folder, "saved.csv")
	var table strings.Builder
	table.WriteString("viewer,video,time\n")
	for n := range fans {
		table.WriteString(w.fan(n) + "," + mistaken + ",1999-07-01T10:00Z\n")
	}
	if err := errors.Join(err, os.WriteFile(wrong, []byte(table.String()), 0o600)); err != nil {
		panic(err)
	}
	importing := func(path string) command {
		return func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
			return f.Force().ImportPairsFile(ctx, path) // a repeated run may find that intents were trimmed
		}
	}
	unliking := func(video, listed, save string) command {
		return func(ctx context.Context, f *fleet.Fleet, _ *wire) error { return f.Unlike(ctx, video, listed, save) }
	}
	bot := unliking(botted, "", saved)
	w.atOnce(rng, "unlike", 1, bot, bot, importing(wrong))
	w.atOnce(rng, "undo", 1, importing(saved), importing(saved), unliking(mistaken, wrong, wrong+".csv"))
}

// overview checks I16. Together with I1, which covers the other videos, it fixes the sum of the whole site.
func (j *judge) overview(finals map[span]count) {
	want, counted := make(map[string]account), countedIn(finals)
	var sum, wantSum likesSent
	if j.w.plan.has("merge") { // of seven fans, one has taken the like back
		want[newName], wantSum = account{total: 6 + 5 + 3, share: 6, pairs: 6}, likesSent{4 + 4 + 5 + 3, 1}
	}
	if j.w.plan.has("unlike") {
		want[botted], wantSum = account{total: 4, share: 4, pairs: 4}, wantSum.plus(4).plus(-4).plus(4)
	}
	if len(want) == 0 {
		return
	}
	books := j.books()
	for _, v := range choreVideos {
		sum = likesSent{sum.likes + counted[v].likes, sum.unlikes + counted[v].unlikes}
		if books[v] != want[v] {
			j.addViolation("I16: after the chores, %q has %+v, want %+v", v, books[v], want[v])
		}
	}
	if sum != wantSum {
		j.addViolation("I16: the videos of the chores add %+v to the site's sum, want %+v", sum, wantSum)
	}
}
