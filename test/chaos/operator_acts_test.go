//go:build unix

package chaos_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

var operatorsActs = []act{
	{"republish", republish},
	{"erase", erase},
	{"adopt", adopt},
	{"resize", resize},
}

// interrupted runs the operators' program "counter" with the given arguments, and kills it within a second.
// It then repeats the command until the command succeeds.
func (t *tenant) interrupted(args ...string) {
	t.Helper()
	args = append(args, "--yes")
	first := start(t.T, launch{name: "counter", path: filepath.Join(t.bin, "counter"), args: args, env: t.settings(), dir: t.dir})
	time.Sleep(time.Duration(t.random.Int64N(int64(time.Second))))
	first.kill()
	t.mustWork(args...)
}

// mustWork repeats a command for operators until it succeeds. On a busy machine, the
// first run may fail because the counts are not published yet.
func (t *tenant) mustWork(args ...string) (out string) {
	t.Helper()
	eventually(t.T, patience, "counter "+args[0]+" works", func() bool {
		status, printed, errOut := t.counter(args...)
		if out = printed; status != good {
			t.Logf("counter %v: status %d\n%s%s", args, status, printed, errOut)
		}
		return status == good
	})
	return out
}

// republish runs "counter republish", and expects the running counts of each video to
// be written again, even if the video has no new likes.
func republish(t *tenant) {
	t.count(50)
	before, err := t.admin.ListEndOffsets(t.Context(), t.topics.Live)
	if err != nil {
		t.Fatal(err)
	}
	t.interrupted("republish")
	eventually(t.T, patience, "running counts of all videos are written again", func() bool {
		return maps.Equal(t.runningSince(before), t.likedVideos())
	})
}

// likedVideos returns the videos that must have running counts. An erased video must have none.
func (t *tenant) likedVideos() map[string]bool {
	videos := map[string]bool{steady: true}
	for _, l := range t.likes {
		if !l.lost {
			videos[l.video] = true
		}
	}
	return videos
}

// runningSince returns the videos that have running counts at or after the given offsets.
func (t *tenant) runningSince(from kadm.ListedOffsets) map[string]bool {
	t.Helper()
	videos := make(map[string]bool)
	for _, r := range t.read(t.topics.Live) {
		switch {
		case record.IsErasure(r):
			delete(videos, string(r.Key))
		case r.Offset >= from[r.Topic][r.Partition].Offset:
			videos[string(r.Key)] = true
		}
	}
	return videos
}

// erase erases several videos. One of them, the video "steady", keeps getting likes
// afterwards, so its total must start again from zero.
func erase(t *tenant) {
	t.count(50)
	erased := t.likes[:10]
	args := []string{"erase", steady}
	for _, l := range erased {
		args = append(args, l.video)
		l.lost = true
	}
	t.like(10)
	t.interrupted(args...)
	t.restart()
	const later = 3
	for range later {
		t.count(1)
	}
	// The total may be too high by one. If the last like before the erasure is late, it counts in a pane
	// after the erasure.
	if total := t.inspect(steady); total > later+1 {
		t.Errorf("the erased video has %d likes, want at most %d", total, later+1)
	}
	for _, l := range erased {
		if total := t.inspect(l.video); total != 0 {
			t.Errorf("%s was erased, but has %d likes, want none", l.video, total)
		}
	}
}

// inspect returns the total of a video, once all stages agree on it.
func (t *tenant) inspect(video string) int {
	t.Helper()
	var stages struct {
		Published, Open int
	}
	if err := json.Unmarshal([]byte(t.mustWork("inspect", video, "--output", "json")), &stages); err != nil {
		t.Fatal(err)
	}
	return stages.Published + stages.Open
}

// adopt moves the counter to copies of its topics, as a fail-over to a mirrored
// cluster does. The likes have different offsets in the copy, and the newest likes
// have not been counted yet.
func adopt(t *tenant) {
	t.count(100)
	t.stop()
	t.like(20)
	for _, topic := range []string{t.topics.Repartition, t.topics.Positions, t.topics.Live} {
		t.deleteTopic(topic) // these are not copied: processors create them again
	}
	for _, topic := range append(t.topics.Finals[:], t.topics.Ingestion, t.topics.Changelog, t.topics.Dead) {
		t.copyTopic(topic)
	}
	if err := os.RemoveAll(t.processor.data); err != nil {
		t.Fatal(err)
	}
	t.processor.start()
	t.awaitRefusal(t.topics.Changelog, "run counter adopt")
	t.interrupted("adopt") // succeeds only once the ended processor is no longer in its consumer groups
	t.processor.start()
}

// copyTopic replaces a topic by a copy. The copy of the ingestion topic lacks the
// first records of each partition.
func (t *tenant) copyTopic(topic string) {
	t.Helper()
	const old = 5 // how many records of each partition the copy lacks
	records, seen := []*kgo.Record(nil), make(map[int32]int)
	for _, r := range t.read(topic) {
		if seen[r.Partition]++; topic != t.topics.Ingestion || seen[r.Partition] > old {
			records = append(records, &kgo.Record{Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp})
		}
	}
	plan := t.deleteTopic(topic)
	createTime := "CreateTime"
	plan.settings["message.timestamp.type"] = &createTime
	t.createTopic(topic, plan)
	if len(records) > 0 {
		t.produce(topic, records...)
	}
}
