package feed_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// While a gateway is stopped, Kafka loses the end of a partition, and gives the lost
// offsets to new records. When the gateway starts again, it reads the new records.
func TestLostWhileAway(t *testing.T) {
	nothing, unreadable := func(*world) {}, func(w *world) { w.unreadable(w.topics.Live) }
	t.Run("all batches can be read", func(t *testing.T) { testLostWhileAway(t, nothing, nothing) })
	t.Run("the last lost batch cannot be read", func(t *testing.T) { testLostWhileAway(t, unreadable, nothing) })
	t.Run("the first new batch cannot be read", func(t *testing.T) { testLostWhileAway(t, nothing, unreadable) })
}

func testLostWhileAway(t *testing.T, beforeLoss, afterLoss func(*world)) {
	dir := t.TempDir()
	inWorld(t, func(w *world) {
		w.restartKafka(kfake.DataDir(dir), func() {})
		w.create()
		w.store = kvtest.New()
		publish := func(ids ...likes.VideoID) {
			for _, id := range ids {
				r := w.liveRecord(id, 1, 1)
				r.Partition = 0
				w.produce(r)
			}
		}
		publish("cat", "lost", "lost", "lost", "lost")
		beforeLoss(w)
		_, stop := w.feed()
		time.Sleep(5 * time.Second)
		stop()

		w.restartKafka(kfake.DataDir(dir), func() { cutAfterFirstBatch(w.T, dir, w.topics.Live) })
		if err := w.cluster.MoveTopicPartition(w.topics.Live, 0, 0); err != nil { // begins a new leader epoch
			w.Fatal(err)
		}
		afterLoss(w)
		publish("new", "newer", "dog", "dog", "dog", "dog", "dog", "dog") // the partition grows beyond its old end
		f, stop := w.feed()
		time.Sleep(5 * time.Second)
		stop()
		for _, id := range []likes.VideoID{"cat", "new", "newer"} {
			if v := video(f, id); v.Total() != 1 {
				w.Errorf("%s has a total of %d, want 1: %q", id, v.Total(), w.logged)
			}
		}
		if n := w.lines("lost counts"); n != 1 {
			w.Errorf("%d log lines about the loss, want 1", n)
		}
	})
}

// The records have leader epochs, but the brokers lack the request that checks them. A gateway says so, and goes on
// from its store.
func TestEpochsCannotBeChecked(t *testing.T) {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.OffsetForLeaderEpoch.Int16(), -1)
	inWorld(t, func(w *world) {
		w.restartKafka(kfake.MaxVersions(versions), func() {})
		w.create()
		w.store = kvtest.New()
		for _, id := range []likes.VideoID{"cat", "dog"} {
			r := w.liveRecord(id, 1, 1)
			r.Partition = 0
			w.produce(r)
			f, stop := w.feed()
			time.Sleep(5 * time.Second)
			stop()
			if v := video(f, id); v.Total() != 1 {
				w.Errorf("%s has a total of %d, want 1: %q", id, v.Total(), w.logged)
			}
		}
		if n := w.lines("OffsetForLeaderEpoch"); n != 1 {
			w.Errorf("%d log lines name the request, want 1: %q", n, w.logged)
		}
	})
}

// New counts take the offsets and the leader epoch of those on disk.
func TestKafkaIsPutBack(t *testing.T) {
	for _, running := range []bool{false, true} {
		dir, older := t.TempDir(), t.TempDir()
		inWorld(t, func(w *world) {
			publish := func(id likes.VideoID, times int) {
				for range times {
					r := w.liveRecord(id, 1, 1)
					r.Partition = 0
					w.produce(r)
				}
			}
			w.restartKafka(kfake.DataDir(dir), func() {})
			w.create()
			w.store, w.history = kvtest.New(), 1<<20
			began := time.Now()
			publish("cat", 1)
			w.restartKafka(kfake.DataDir(dir), func() { os.CopyFS(older, os.DirFS(dir)) })
			publish("lost", 3)
			w.final(0, "old", 3, 3)
			_, stop := w.feed()
			if time.Sleep(5 * time.Second); !running {
				stop()
			}
			w.restartKafka(kfake.DataDir(older), func() {})
			time.Sleep(20 * time.Second)
			publish("new", 1)
			publish("dog", 5)
			if time.Sleep(20 * time.Second); running {
				stop()
			}
			for range 2 {
				f, stop := w.feed()
				time.Sleep(5 * time.Second)
				stop()
				if h := historyOf(f, 0, "old", began.Add(-5*pane), time.Now()); len(h.Counts) != 1 {
					w.Errorf("running: %t: the history has %v, want the window that only the disk has", running, h.Counts)
				}
				for id, want := range map[likes.VideoID]int64{"cat": 1, "lost": 0, "new": 1} {
					if v := video(f, id); v.Total() != want {
						w.Errorf("running: %t: %s has a total of %d, want %d", running, id, v.Total(), want)
					}
				}
			}
			if n := w.lines("cannot resume"); n != 1 {
				w.Errorf("running: %t: all counts were read again %d times, want once", running, n)
			}
		})
	}
}

// Earlier versions of the gateway saved no leader epochs. This version goes on from the state that they saved, and
// does not read all counts again.
func TestSavedWithoutEpochs(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.store = kvtest.New()
		cat := w.liveRecord("cat", 1, 1)
		w.produce(cat)
		_, stop := w.feed()
		time.Sleep(time.Second)
		stop()

		var read kadm.Offsets
		read.Add(kadm.Offset{Topic: cat.Topic, Partition: cat.Partition, At: cat.Offset + 1})
		if _, err := kadm.NewClient(w.client).DeleteRecords(w.Context(), read); err != nil {
			t.Fatal(err)
		}
		state, err := w.store.Get([]byte{kv.StateKey})
		old := regexp.MustCompile(`,"epochs":{[^}]*}`).ReplaceAll(state, nil)
		if err != nil || len(old) == len(state) {
			t.Fatalf("no epochs in %s, %v", state, err)
		}
		if err := w.store.Write([]kv.Row{{Key: []byte{kv.StateKey}, Value: old}}); err != nil {
			t.Fatal(err)
		}
		w.running("dog", 2, 2)
		f, stop := w.feed()
		time.Sleep(time.Second)
		stop()
		if cat, dog := video(f, "cat"), video(f, "dog"); cat.Total() != 1 || dog.Total() != 2 {
			t.Errorf("totals of %d and %d, want 1 and 2", cat.Total(), dog.Total())
		}
		if n := w.lines("level=WARN"); n != 0 {
			t.Errorf("%d warnings, want none: %q", n, w.logged)
		}
	})
}

// restartKafka stops the running Kafka, calls the function 'lose', and starts a new Kafka.
// The argument 'disk' is the option that sets Kafka's data directory.
func (w *world) restartKafka(disk kfake.Opt, lose func()) {
	w.Helper()
	w.cluster.Close()
	lose()
	w.startKafka(disk)
	w.reconnect()
}

// cutAfterFirstBatch removes all but the first batch of records from a partition on disk.
func cutAfterFirstBatch(t *testing.T, dir, topic string) {
	t.Helper()
	path := filepath.Join(dir, "partitions", topic+"-0", "0.dat")
	log, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const sizeAt, sizeEnd = 8, 12 // a batch begins with its offset and the size of what follows
	size := sizeEnd + int64(binary.BigEndian.Uint32(log[sizeAt:]))
	if err := os.Truncate(path, size); err != nil {
		t.Fatal(err)
	}
}
