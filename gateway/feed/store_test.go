package feed

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"distributed-counter/likes"
)

// disk is a Store that can undo its last writes, as a crash does.
type disk struct {
	mu     sync.Mutex // guards the other fields; tests with only one goroutine do not lock it
	rows   map[string][]byte
	before []map[string][]byte // the rows before each write since the last flush
	full   bool
}

func (d *disk) Get(key []byte) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.rows[string(key)], nil
}

func (d *disk) Write(rows []Row) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return errors.New("full")
	}
	d.before = append(d.before, maps.Clone(d.rows))
	for _, r := range rows {
		if r.Value == nil {
			delete(d.rows, string(r.Key))
		} else {
			d.rows[string(r.Key)] = r.Value
		}
	}
	return nil
}

func (d *disk) Clear(begin, end []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.before = append(d.before, maps.Clone(d.rows))
	maps.DeleteFunc(d.rows, func(key string, _ []byte) bool { return key >= string(begin) && key < string(end) })
	return nil
}

func (d *disk) Scan(begin, end []byte, use func(key, value []byte)) error {
	d.mu.Lock()
	rows := maps.Clone(d.rows)
	d.mu.Unlock()
	for key, value := range rows {
		if key >= string(begin) && key < string(end) {
			use([]byte(key), value)
		}
	}
	return nil
}

// dropped returns the instant before which the history has dropped windows of a length, in ms.
func dropped(f *Feed, window int) int64 {
	_, state := f.history.Changed()
	f.history.Saved(false)
	return state.Dropped[window]
}

// nobody is an Audience that ignores all calls.
type nobody struct{}

func (nobody) Running(likes.RunningCounts) int { return 0 }
func (nobody) Final(int, likes.Final)          {}
func (nobody) CaughtUp()                       {}

// model has two feeds, and a log of records for each topic. The feed 'memory' keeps everything in memory
// and reads each record at once. The feed 'stored' has a store, reads at its own pace, and crashes.
type model struct {
	*rapid.T
	disk    *disk
	logs    map[string][]*kgo.Record // the records that compaction has not deleted
	ends    offsets
	memory  *Feed
	stored  *Feed
	history int // Config.HistoryBytes
	videos  []string
	minute  int
	running map[likes.VideoID]*likes.RunningCounts
}

const modelPane = time.Minute

func newModel(t *rapid.T) *model {
	m := &model{T: t, disk: &disk{rows: make(map[string][]byte)}, logs: make(map[string][]*kgo.Record), ends: make(offsets),
		running: make(map[likes.VideoID]*likes.RunningCounts), history: rapid.SampledFrom([]int{1 << 20, 2_000}).Draw(t, "history"),
		videos: []string{"cat", "dog", "cow", "ant"}[:rapid.SampledFrom([]int{1, 4}).Draw(t, "videos")]}
	m.memory = m.start(nil)
	for _, topic := range m.memory.topics() {
		m.ends[partition{topic, 0}] = 0
	}
	m.stored = m.start(m.disk)
	m.adopt()
	return m
}

func (m *model) start(store Store) *Feed {
	f, err := New(Config{Topics: likes.DefaultTopics(), Pane: modelPane, Audience: nobody{}, Store: store, HistoryBytes: m.history})
	if err != nil {
		m.Fatal(err)
	}
	return f
}

// adopt makes a plan and passes it to the feed m.stored, as Feed.session does at its start.
func (m *model) adopt() {
	p := plan{layout: make(layout), starts: make(offsets), from: make(offsets), until: maps.Clone(m.ends)}
	for at := range m.ends {
		p.layout[at.topic] = topicLayout{kadm.TopicID{1}, 1}
		p.starts[at], p.from[at] = 0, 0
	}
	if err := m.stored.adopt(p); err != nil {
		m.Fatal(err)
	}
}

func (m *model) at(minutes int) time.Time {
	return time.Date(2026, 12, 21, 0, minutes, 0, 0, time.UTC)
}

func (m *model) produce(r *kgo.Record) {
	end := partition{r.Topic, 0}
	r.Offset = m.ends[end]
	m.ends[end]++
	m.logs[r.Topic] = append(m.logs[r.Topic], r)
	if err := m.memory.take(r); err != nil {
		m.Fatal(err)
	}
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
			*now = likes.WindowCount{Start: start, End: start.Add(time.Duration(w.Panes) * modelPane)}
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
	for _, topic := range m.memory.topics() {
		m.produce(&kgo.Record{Topic: topic, Key: []byte(id), Headers: []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: []byte(until)}}})
	}
}

// read lets the feed m.stored read the next records of a topic. The argument 'most' limits
// their number; if it is negative, there is no limit.
func (m *model) read(topic string, most int) {
	at := partition{topic, 0}
	var next []*kgo.Record
	for _, r := range m.logs[topic] {
		if r.Offset >= m.stored.next[at] && most != 0 {
			next = append(next, r)
			most--
		}
	}
	if err := m.stored.takeAll(next); err != nil {
		m.Fatal(err)
	}
	m.stored.passOn()
	if most > 0 {
		m.stored.next[at] = m.ends[at]
	}
}

// crash restarts the feed m.stored. Before the restart, its disk may lose some of the last
// writes, and Kafka may delete old records.
func (m *model) crash() {
	if n := len(m.disk.before); n > 0 {
		if lost := rapid.IntRange(0, n).Draw(m.T, "lost writes"); lost > 0 {
			m.disk.rows = m.disk.before[n-lost]
		}
	}
	m.disk.before = nil
	if rapid.Bool().Draw(m.T, "compaction") {
		newest := make(map[string]*kgo.Record)
		live := m.memory.cfg.Topics.Live
		for _, r := range m.logs[live] {
			newest[string(r.Key)] = r
		}
		m.logs[live] = slices.DeleteFunc(m.logs[live], func(r *kgo.Record) bool { return newest[string(r.Key)] != r || r.Value == nil })
	}
	m.stored = m.start(m.disk)
	m.adopt()
}

// catchUp lets the feed m.stored read everything. Like Feed.Run, it begins again after errBeginAgain.
func (m *model) catchUp() {
	for range 3 {
		for _, topic := range m.stored.topics() {
			m.read(topic, -1)
			m.stored.next[partition{topic, 0}] = m.ends[partition{topic, 0}]
		}
		err := m.stored.updateProgress(m.ends)
		if err == nil {
			return
		}
		if !errors.Is(err, errBeginAgain) {
			m.Fatal(err)
		}
		m.adopt()
	}
	m.Fatal("the feed begins again for the third time, want it to catch up")
}

func (m *model) compare() {
	for _, id := range []likes.VideoID{"cat", "dog", "cow", "ant", "none"} {
		want, _ := m.memory.Video(id)
		if got, err := m.stored.Video(id); err != nil || !cmp.Equal(want, got) {
			m.Errorf("%s: %v (-memory +store):\n%s", id, err, cmp.Diff(want, got))
		}
	}
	for i, w := range likes.Windows {
		wantLast, wantNow := m.memory.Trending(i, m.at(m.minute))
		last, now := m.stored.Trending(i, m.at(m.minute))
		if !slices.Equal(wantLast.Videos, last.Videos) || !slices.Equal(wantNow.Videos, now.Videos) {
			m.Errorf("%s: trending %v and %v, want %v and %v", w.Name, last, now, wantLast, wantNow)
		}
		since := at(max(dropped(m.memory, i), dropped(m.stored, i), m.at(0).UnixMilli()))
		if until := m.at(m.minute + 1); since.After(until) {
			since = until
		}
		for _, id := range []likes.VideoID{"cat", "dog"} {
			want, _ := m.memory.History(i, id, since, m.at(m.minute+1))
			if got, err := m.stored.History(i, id, since, m.at(m.minute+1)); err != nil || !slices.Equal(got.Counts, want.Counts) {
				m.Errorf("%s: history of %s: %v, %v, want %v", w.Name, id, err, got.Counts, want.Counts)
			}
		}
	}
	for _, id := range []likes.VideoID{"cat", "dog", ""} { // with the site
		want, _ := m.memory.Sum(id, m.at(0), m.at(24*60), m.at(48*60))
		got, err := m.stored.Sum(id, m.at(0), m.at(24*60), m.at(48*60))
		complete := !want.CompleteSince.After(m.at(0)) && !got.CompleteSince.After(m.at(0))
		if err != nil || complete && (got.Likes != want.Likes || got.Late != want.Late) {
			m.Errorf("the day of %q: %+v, %v, want %+v", id, got, err, want)
		}
	}
	if got, want := m.stored.Videos(), m.memory.Videos(); got != want {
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
				m.read(rapid.SampledFrom(m.stored.topics()).Draw(t, "topic"), rapid.IntRange(1, 10).Draw(t, "records"))
			},
			"ten panes": func() {
				for range likes.LongestWindow {
					m.publish()
				}
			},
			"save":  func() { m.stored.save() },
			"flush": func() { m.disk.before = nil },
			"full":  func() { m.disk.full = !m.disk.full },
		}
		names := slices.Sorted(maps.Keys(steps))
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			steps[rapid.SampledFrom(names).Draw(t, "step")]()
		}
		m.disk.full = false
		m.catchUp()
		m.compare()
	})
}

// The size of the feed's Bloom filter is chosen from the number of offsets to read. An old compacted topic has far
// more offsets than records, so without a limit its filter would be needlessly large.
func TestManyOffsetsNeedLittleMemory(t *testing.T) {
	if n := 8 * len(newFilter(1<<50).bits); n > maxFilter+8 {
		t.Errorf("a filter has %d bytes, want at most %d", n, maxFilter)
	}
}

// While a feed runs with the history switched off, the history on disk gets no new
// counts. So the next feed that has the history switched on must build the history anew.
func TestHistoryAfterAStartWithoutOne(t *testing.T) {
	d := &disk{rows: make(map[string][]byte)}
	live := partition{likes.DefaultTopics().Live, 0}
	p := plan{layout: layout{live.topic: {kadm.TopicID{1}, 1}}, starts: offsets{live: 0}, from: offsets{live: 0}, until: offsets{live: 0}}
	for _, bytes := range []int{1 << 20, 0, 1 << 20} {
		f, err := New(Config{Topics: likes.DefaultTopics(), Pane: modelPane, Audience: nobody{}, Store: d, HistoryBytes: bytes})
		if err != nil {
			t.Fatal(err)
		}
		if err := f.adopt(p); err != nil {
			t.Fatal(err)
		}
		if f.past.done {
			t.Errorf("with a history of %d bytes: the past is marked as read, want it to be read again", bytes)
		}
		final := likes.Final{Type: likes.Windows[0].Name, Video: "cat", Count: 1, Start: time.Unix(0, 0), End: time.Unix(60, 0), Total: 1}
		if err := f.history.Add(0, &final); err != nil {
			t.Fatal(err)
		}
		if bytes > 0 {
			f.history.SetFilled(forAll(time.Unix(0, 0)), true) // as fillHistory does
		}
		f.save()
		if bytes == 0 && len(d.rows) != 1 {
			t.Errorf("without a history: %d rows, want only the state", len(d.rows))
		}
	}
}

// The encoding of a row must not change unless storeFormat changes, too.
func TestRow(t *testing.T) {
	v := values{live: true, total: -3, asOf: 5}
	v.running[1] = running{60_000, 360_000, 300}
	v.finals[2] = final{running{0, 600_000, 7}, 2, 9}
	v.rare = &rare{}
	v.rare.finalUnlikes[2] = 4
	const want = "19050a000000c0a907c0cf24ac02000000" + "00809f49070212" + "000000000000000004"
	row := v.append(nil)
	if got := fmt.Sprintf("%x", row); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	back, err := parseRow(row)
	if err != nil || !cmp.Equal(v.video("cat"), back.video("cat")) {
		t.Errorf("%v: got %+v, want %+v", err, back, v)
	}
	if _, err := parseRow(row[:len(row)-1]); err == nil {
		t.Error("a row without its last byte was accepted, want an error")
	}
	if _, err := parseRow(append(bytes.Clone(row), 0)); err == nil {
		t.Error("a row with one byte too many was accepted, want an error")
	}
	if none := new(values).append(nil); none != nil {
		t.Errorf("a video without counts has the row %x, want none", none)
	}
}
