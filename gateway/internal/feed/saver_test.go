package feed

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// dropped returns the instant before which the history has dropped windows of a length, in ms.
func dropped(f rig, window int) int64 {
	_, state := f.History().Changed()
	return state.Dropped[window]
}

// model has two feeds, and a log of records for each topic. The feed 'memory' keeps everything in memory
// and reads each record at once. The feed 'stored' has a store, reads at its own pace, and crashes.
type model struct {
	*rapid.T
	disk    *kvtest.Store
	logs    map[string][]*kgo.Record // the records that compaction has not deleted
	ends    kclient.Offsets
	memory  rig
	stored  rig
	history int // Config.HistoryBytes
	videos  []string
	minute  int
	running map[likes.VideoID]*likes.RunningCounts
}

func newModel(t *rapid.T) *model {
	m := &model{T: t, disk: kvtest.New(), logs: make(map[string][]*kgo.Record), ends: make(kclient.Offsets),
		running: make(map[likes.VideoID]*likes.RunningCounts), history: rapid.SampledFrom([]int{1 << 20, 2_000}).Draw(t, "history"),
		videos: []string{"cat", "dog", "cow", "ant"}[:rapid.SampledFrom([]int{1, 4}).Draw(t, "videos")]}
	m.memory = newRig(t, nil, m.history, nil)
	m.memory.backfill.finishOlder()
	for _, topic := range m.memory.cfg.topics() {
		m.ends[kclient.PartitionIn(topic, 0)] = 0
	}
	m.stored = newRig(m.T, m.disk, m.history, m.ends)
	return m
}

func (m *model) at(minutes int) time.Time {
	return time.Date(2026, 12, 21, 0, minutes, 0, 0, time.UTC)
}

func (m *model) produce(r *kgo.Record) {
	end := kclient.PartitionIn(r.Topic, 0)
	r.Offset, r.Timestamp = m.ends[end], time.Now()
	m.ends[end]++
	m.logs[r.Topic] = append(m.logs[r.Topic], r)
	m.memory.Take(r)
}

func (m *model) video() likes.VideoID {
	return likes.VideoID(rapid.SampledFrom(m.videos).Draw(m.T, "video"))
}

// like publishes running counts with one more like.
func (m *model) like() {
	id := m.video()
	l := m.running[id]
	if l == nil {
		l = &likes.RunningCounts{Video: id}
		m.running[id] = l
	}
	l.Total++
	l.AsOf = m.at(m.minute).Add(time.Duration(l.Total) * time.Millisecond)
	for i, w := range likes.Windows {
		start := m.at(m.minute / w.Panes * w.Panes)
		if now := &l.Windows[i]; !now.Start.Equal(start) {
			*now = likes.WindowCount{Start: start, End: start.Add(time.Duration(w.Panes) * pane)}
		}
		l.Windows[i].Count++
		l.Windows[i].Late = l.Windows[i].Count / 4
	}
	m.produce(&kgo.Record{Topic: m.memory.cfg.Topics.Live, Key: []byte(id), Value: l.Append(nil)})
}

// publish publishes the final counts of the windows that end now.
func (m *model) publish() {
	m.minute++
	for i, w := range likes.Windows {
		if m.minute%w.Panes != 0 {
			continue
		}
		start := m.at(m.minute - w.Panes)
		for _, id := range slices.Sorted(maps.Keys(m.running)) {
			if now := m.running[id].Windows[i]; now.Start.Equal(start) {
				f := likes.Final{Type: w.Name, Video: id, Count: now.Count, Start: now.Start, End: now.End, Late: now.Late, Total: m.running[id].Total}
				m.produce(&kgo.Record{Topic: m.memory.cfg.Topics.Aggregations[i], Key: []byte(id), Value: f.Append(nil)})
			}
		}
	}
}

// erase writes the tombstones of a video, after its last pane has been published.
func (m *model) erase() {
	id := m.video()
	m.publish()
	delete(m.running, id)
	until := strconv.FormatInt(m.at(m.minute).UnixMilli(), 10)
	for _, topic := range m.memory.cfg.topics() {
		m.produce(&kgo.Record{Topic: topic, Key: []byte(id), Headers: []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: []byte(until)}}})
	}
}

// read lets the feed m.stored read the next records of a topic. The argument 'most' limits
// their number; if it is negative, there is no limit.
func (m *model) read(topic string, most int) {
	at := kclient.PartitionIn(topic, 0)
	var next []*kgo.Record
	for _, r := range m.logs[topic] {
		if r.Offset >= m.stored.cursor.next[at] && most != 0 {
			next = append(next, r)
			most--
		}
	}
	if len(next) > 0 {
		m.stored.must(m.stored.take(batch{at: at, records: next}))
	}
	m.stored.passOn()
	if most > 0 {
		m.stored.cursor.next[at] = m.ends[at]
	}
}

// crash restarts the feed m.stored. Before the restart, its disk may lose some of the last
// writes, and Kafka may delete old records.
func (m *model) crash() {
	if n := len(m.disk.Before); n > 0 {
		if lost := rapid.IntRange(0, n).Draw(m.T, "lost writes"); lost > 0 {
			m.disk.Rows = m.disk.Before[n-lost]
		}
	}
	m.disk.Before = nil
	if rapid.Bool().Draw(m.T, "compaction") {
		newest := make(map[string]*kgo.Record)
		live := m.memory.cfg.Topics.Live
		for _, r := range m.logs[live] {
			newest[string(r.Key)] = r
		}
		m.logs[live] = slices.DeleteFunc(m.logs[live], func(r *kgo.Record) bool { return newest[string(r.Key)] != r || r.Value == nil })
	}
	m.stored = newRig(m.T, m.disk, m.history, m.ends)
}

// catchUp lets the feed m.stored read everything. Like Feed.Run, it begins again after errBeginAgain.
func (m *model) catchUp() {
	for range 3 {
		for _, topic := range m.stored.cfg.topics() {
			m.read(topic, -1)
			m.stored.cursor.next[kclient.PartitionIn(topic, 0)] = m.ends[kclient.PartitionIn(topic, 0)]
		}
		err := m.stored.updateProgress()
		if err == nil {
			return
		}
		if !errors.Is(err, errBeginAgain) {
			m.Fatal(err)
		}
		m.stored.newSession(m.ends)
	}
	m.Fatal("the feed begins again for the third time, want it to catch up")
}

func (m *model) compare() {
	for _, id := range []likes.VideoID{"cat", "dog", "cow", "ant", "none"} {
		want := m.memory.video(id)
		if got := m.stored.video(id); !cmp.Equal(want, got) {
			m.Errorf("%s (-memory +store):\n%s", id, cmp.Diff(want, got))
		}
	}
	for i, w := range likes.Windows {
		wantLast, wantNow := m.memory.Counts().Trending(i, m.at(m.minute))
		last, now := m.stored.Counts().Trending(i, m.at(m.minute))
		if !slices.Equal(wantLast.Videos, last.Videos) || !slices.Equal(wantNow.Videos, now.Videos) {
			m.Errorf("%s: trending %v and %v, want %v and %v", w.Name, last, now, wantLast, wantNow)
		}
		since := time.UnixMilli(max(dropped(m.memory, i), dropped(m.stored, i), m.at(0).UnixMilli()))
		if until := m.at(m.minute + 1); since.After(until) {
			since = until
		}
		for _, id := range []likes.VideoID{"cat", "dog"} {
			want, _ := m.memory.History().Chart(id, history.Chart{Window: i, From: since, To: m.at(m.minute + 1)}, time.Now())
			if got, err := m.stored.History().Chart(id, history.Chart{Window: i, From: since, To: m.at(m.minute + 1)}, time.Now()); err != nil || !slices.Equal(got.Counts, want.Counts) {
				m.Errorf("%s: history of %s: %v, %v, want %v", w.Name, id, err, got.Counts, want.Counts)
			}
		}
	}
	for _, id := range []likes.VideoID{"cat", "dog", ""} { // with the site
		want, _ := m.memory.History().Sum(id, m.at(0), m.at(24*60), m.at(48*60))
		got, err := m.stored.History().Sum(id, m.at(0), m.at(24*60), m.at(48*60))
		complete := !want.CompleteSince.After(m.at(0)) && !got.CompleteSince.After(m.at(0))
		if err != nil || complete && (got.Likes != want.Likes || got.Late != want.Late) {
			m.Errorf("the day of %q: %+v, %v, want %+v", id, got, err, want)
		}
	}
	if got, want := m.stored.Counts().Videos(), m.memory.Counts().Videos(); got != want {
		m.Errorf("%d videos, want %d", got, want)
	}
}

// Once a feed with a store has caught up, it has the same counts as a feed that keeps
// everything in memory. This holds even if the feed with the store crashes with records unread, its
// disk loses the last writes, and compaction deletes records before the restart.
func TestStoreAgainstMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newModel(t)
		steps := map[string]func(){
			"like": m.like, "like again": m.like, "publish": m.publish, "erase": m.erase, "crash": m.crash,
			"read": func() {
				m.read(rapid.SampledFrom(m.stored.cfg.topics()).Draw(t, "topic"), rapid.IntRange(1, 10).Draw(t, "records"))
			},
			"ten panes": func() {
				for range likes.LongestWindow {
					m.publish()
				}
			},
			"save": func() { m.stored.saver.save() },
			"save the history": func() {
				if s := &m.stored.saver; !s.situation().urgent && !s.failing() {
					s.beginHistorySave()
					s.await()
				}
			},
			"go live": m.catchUp,
			"flush":   func() { m.disk.Before = nil },
			"full":    func() { m.disk.Full = !m.disk.Full },
		}
		names := slices.Sorted(maps.Keys(steps))
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			steps[rapid.SampledFrom(names).Draw(t, "step")]()
		}
		m.catchUp()
		m.compare()
	})
}

// While a feed runs with the history switched off, the history on disk gets no new
// counts. So the next feed that has the history switched on must build the history anew.
func TestHistoryAfterAStartWithoutOne(t *testing.T) {
	d := kvtest.New()
	for _, bytes := range []int{1 << 20, 0, 1 << 20} {
		f := newRig(t, d, bytes, nil)
		if _, state := f.History().Changed(); state.Done {
			t.Errorf("with a history of %d bytes: the past is marked as read, want it to be read again", bytes)
		}
		final := likes.Final{Type: likes.Windows[0].Name, Video: "cat", Count: 1, Start: time.Unix(0, 0), End: time.Unix(60, 0), Total: 1}
		if err := f.History().Add(0, &final); err != nil {
			t.Fatal(err)
		}
		f.backfill.finishOlder()
		f.saver.save()
		if bytes == 0 && len(d.Rows) != 1 {
			t.Errorf("without a history: %d rows, want only the state", len(d.Rows))
		}
	}
}

// A row that cannot be read stops the feed, so that changes do not pile up, and costs no count once it is back.
func TestUnreadableRowStopsTheFeed(t *testing.T) {
	disk := kvtest.New()
	f := newRig(t, disk, 0, nil)
	f.must(f.updateProgress())
	f.Counts().SetRunning(&likes.RunningCounts{Video: "cat", Total: 7})
	disk.Rows["cat"] = []byte{0xff}
	f.saver.save()
	if err := f.upkeep(); err == nil || !f.Status().FolderFailing {
		t.Fatalf("the feed goes on: %v, %+v", err, f.Status())
	}
	delete(disk.Rows, "cat")
	f.must(f.upkeep())
	f.saver.save()
	if total := f.video("cat").Live.Total; total != 7 || disk.Rows["cat"] == nil || f.Status().FolderFailing {
		t.Errorf("the total is %d, and the row %v: %+v", total, disk.Rows["cat"], f.Status())
	}
}

// closedDisk cannot be read until a write opens it again, like a store whose reopening has failed.
type closedDisk struct {
	*kvtest.Store
	closed bool
}

func (d *closedDisk) Get(key []byte) ([]byte, error) {
	if d.closed {
		return nil, errors.New("closed")
	}
	return d.Store.Get(key)
}

func (d *closedDisk) Write(rows []kv.Row) error {
	d.closed = d.closed && d.Full
	return d.Store.Write(rows)
}

func TestStoppedFeedOpensItsDiskAgain(t *testing.T) {
	disk := &closedDisk{Store: kvtest.New()}
	f := newRig(t, disk, 0, nil)
	f.must(f.updateProgress())
	f.Counts().SetRunning(&likes.RunningCounts{Video: "cat", Total: 7})
	disk.closed = true
	for _, disk.Full = range []bool{true, false} {
		f.saver.at = time.Now().Add(-time.Minute)
		_ = f.upkeep() // after its error, a feed calls nothing but upkeep again
		if f.Status().FolderFailing != disk.Full {
			t.Errorf("with a disk that fails (%t), the status is %+v", disk.Full, f.Status())
		}
	}
	if err := f.upkeep(); err != nil || disk.Rows["cat"] == nil {
		t.Errorf("the feed stays stopped: %v, and the row is %v", err, disk.Rows["cat"])
	}
}

func TestNewVideosAreCountedBetweenRareSaves(t *testing.T) {
	f := newRig(t, kvtest.New(), 0, nil)
	f.must(f.updateProgress())
	f.Counts().SetRunning(&likes.RunningCounts{Video: "cat", Total: 7})
	f.saver.at = time.Now().Add(-time.Minute)
	if err := f.upkeep(); err != nil || f.Counts().Videos() != 1 {
		t.Errorf("%d videos, %v, want one", f.Counts().Videos(), err)
	}
}
