package feed_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

const day = 24 * time.Hour

// keeper is a store that counts how often its history was set aside.
type keeper struct {
	kv.Store
	asides int
}

func newKeeper() *keeper {
	return &keeper{Store: kvtest.New()}
}

func (k *keeper) SetAside() error { k.asides++; return nil }

// closed publishes the final counts of a video's likes in the pane that begins at the instant.
func (w *world) closed(id likes.VideoID, count uint64, start time.Time) {
	w.Helper()
	for i, window := range likes.Windows {
		f := likes.Final{Type: window.Name, Video: id, Count: count, Total: int64(count), Start: start,
			End: start.Add(time.Duration(window.Panes) * pane)}
		w.produce(&kgo.Record{Topic: w.topics.Aggregations[i], Key: []byte(id), Value: f.Append(nil)})
	}
}

// expire deletes all records of the topics, as their retention does.
func (w *world) expire(topics ...string) {
	w.Helper()
	admin := kadm.NewClient(w.client)
	ends, err := admin.ListEndOffsets(w.Context(), topics...)
	if err == nil {
		_, err = admin.DeleteRecords(w.Context(), ends.Offsets())
	}
	if err != nil {
		w.Fatal(err)
	}
}

// replace deletes the topics, and creates them again.
func (w *world) replace(topics ...string) {
	w.Helper()
	// A fetch that names a deleted topic is answered at once. Unless it takes time, the fake clock never moves again.
	w.cluster.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.SleepControl(func() { time.Sleep(10 * time.Millisecond) })
		return nil, nil, false
	})
	if _, err := kadm.NewClient(w.client).DeleteTopics(w.Context(), topics...); err != nil {
		w.Fatal(err)
	}
	w.reconnect()
	for _, topic := range topics {
		partitions := int32(1)
		if topic == w.topics.Live {
			partitions = 3
		}
		if _, err := kadm.NewClient(w.client).CreateTopic(w.Context(), partitions, 1, nil, topic); err != nil {
			w.Fatal(err)
		}
	}
}

func (w *world) editState(old, edited string) {
	w.Helper()
	state, _ := w.store.Get([]byte{kv.StateKey})
	if !bytes.Contains(state, []byte(old)) {
		w.Fatalf("no %s in %s", old, state)
	}
	state = bytes.Replace(state, []byte(old), []byte(edited), 1)
	if err := w.store.Write([]kv.Row{{Key: []byte{kv.StateKey}, Value: state}}); err != nil {
		w.Fatal(err)
	}
}

// The cat's 5 likes and the dog's 20 are only in the history, and the cat's next 2 are also in Kafka. Then something
// makes the gateway read all counts again. An hour after that, when it starts, the cat has got 1 more.
func TestHistoryWhenCountsAreReadAgain(t *testing.T) {
	race.SkipShort(t)
	topics := likes.DefaultTopics()
	finals := topics.Aggregations[:]
	resize := func(w *world) { w.replace(topics.Live) }
	otherFleet := func(w *world) { w.replace(append(finals, topics.Live)...) }
	restore := func(w *world) { w.editState(`"topics"`, `"restored"`) }
	missErasure := func(w *world) {
		for _, topic := range finals { // compaction has removed the tombstone of the running counts
			w.produce(tombstone(topic, "dog", time.Now()))
		}
	}
	laterDog := func(count, total uint64) func(*world) {
		return func(w *world) {
			time.Sleep(2 * pane)
			w.running("dog", count, total)
		}
	}
	missLikes := func(expired ...string) func(*world) {
		return func(w *world) { w.closed("cat", 100, w.start.Add(2*day)); w.expire(expired...) }
	}
	for name, tc := range map[string]struct {
		events          []func(*world)
		running, memory bool
		cat, dog        uint64
		aside, gap      bool
	}{
		"resize":                   {events: []func(*world){resize}, cat: 8, dog: 20},
		"resize while running":     {events: []func(*world){resize}, running: true, cat: 8, dog: 20},
		"resize without a folder":  {events: []func(*world){resize}, running: true, memory: true, cat: 8, dog: 20},
		"missed erasure":           {events: []func(*world){missErasure}, cat: 8},
		"erasure and resize":       {events: []func(*world){missErasure, resize}, cat: 8},
		"missed minutes":           {events: []func(*world){missLikes(finals[0])}, cat: 108, dog: 20},
		"missed days":              {events: []func(*world){missLikes(finals[2])}, cat: 108, dog: 20, gap: true}, // from their minutes
		"erasure that has expired": {events: []func(*world){missErasure, missLikes(finals...)}, cat: 8, gap: true},
		"long absence":             {events: []func(*world){missLikes(finals...), laterDog(0, 19)}, cat: 8, dog: 20, gap: true},
		"merge in a long absence":  {events: []func(*world){missLikes(finals...), laterDog(0, 0)}, cat: 8, dog: 20, gap: true},
		"erased, and liked again":  {events: []func(*world){missLikes(finals...), laterDog(15, 15)}, cat: 8, gap: true},
		"erased, liked, and at 0":  {events: []func(*world){missLikes(finals...), laterDog(1, 0)}, cat: 8, gap: true},
		"other fleet":              {events: []func(*world){otherFleet}, cat: 1, aside: true},
		"other fleet, running":     {events: []func(*world){otherFleet}, running: true, cat: 1, aside: true},
		"other fleet, no folder":   {events: []func(*world){otherFleet}, running: true, memory: true, cat: 1},
		"restored":                 {events: []func(*world){missErasure, restore}, cat: 8},
		"restored in a new fleet":  {events: []func(*world){otherFleet, restore}, cat: 8, dog: 20},
		"restored too late":        {events: []func(*world){missLikes(finals...), restore}, cat: 8, dog: 20, gap: true},
		"newer format": {events: []func(*world){func(w *world) { w.editState(`"format":2`, `"format":3`) }},
			cat: 3, aside: true, gap: true},
		"other pane": {events: []func(*world){func(w *world) { w.editState(`"pane":6`, `"pane":3`) }},
			cat: 3, aside: true, gap: true},
		"damaged state": {events: []func(*world){func(w *world) { w.editState(`{`, `[`) }},
			cat: 3, aside: true, gap: true},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				store := newKeeper()
				if w.history = 1 << 20; !tc.memory {
					w.store = store
				}
				w.create()
				w.start = w.start.Add(-3 * day)
				w.closed("cat", 5, w.start)
				w.closed("dog", 20, w.start)
				f, stop := w.feed()
				time.Sleep(5 * time.Second)
				w.expire(finals...)
				w.closed("cat", 2, w.start.Add(day))
				if time.Sleep(5 * time.Second); !tc.running {
					stop()
				}
				for _, event := range tc.events {
					event(w)
				}
				w.closed("cat", 1, w.start.Add(day+time.Hour))
				w.running("cat", 1, 8)
				if !tc.running {
					time.Sleep(time.Hour)
					f, stop = w.feed()
				}
				check := func() {
					time.Sleep(30 * time.Second)
					for id, want := range map[likes.VideoID]uint64{"cat": tc.cat, "dog": tc.dog, "": tc.cat + tc.dog} {
						sum, err := f.History().Sum(id, w.start, w.start.Add(3*day), time.Now().Add(time.Hour))
						if err != nil || sum.Likes != want || sum.CompleteSince.After(w.start) != tc.gap {
							t.Errorf("%q: got %+v, %v, want %d likes, and a gap: %t", id, sum, err, want, tc.gap)
						}
					}
					if cat := video(f, "cat"); cat.Total() != 8 {
						t.Errorf("the cat's total is %d, want 8", cat.Total())
					}
					stop()
				}
				if check(); !tc.memory {
					f, stop = w.feed()
					check()
				}
				if (store.asides == 1) != tc.aside || store.asides > 1 {
					t.Errorf("the history was set aside %d times: %q", store.asides, w.logged)
				}
			})
		})
	}
}

// A new gateway has days for as long as Kafka keeps the longest windows, also if those do not fit into its history.
func TestDaysNeedOnlyTheLongestWindows(t *testing.T) {
	inWorld(t, func(w *world) {
		const days = 90
		w.history, w.start = 16<<10, w.start.Add(-days*day)
		w.create()
		for n := range 4 * days {
			w.closed("cat", 1, w.start.Add(time.Duration(n)*day/4))
		}
		w.expire(w.topics.Aggregations[:2]...)
		time.Sleep(time.Hour)
		f, stop := w.feed()
		defer stop()
		time.Sleep(10 * time.Second)
		chart := history.Chart{From: w.start, To: w.start.Add(days * day), Unit: calendar.Day, Zone: time.UTC}
		got, err := f.History().Chart("cat", chart, time.Now())
		if err != nil || len(got.Counts) != days || got.CompleteSince.After(w.start) {
			t.Fatalf("got %d days, complete since %v, %v, want all %d", len(got.Counts), got.CompleteSince, err, days)
		}
		for _, c := range got.Counts {
			if c.Count != 4 {
				t.Errorf("got %+v, want 4 likes", c)
			}
		}
	})
}
