package feed

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

func tombstone(topic string, id likes.VideoID, until time.Time) *kgo.Record {
	return &kgo.Record{Topic: topic, Key: []byte(id),
		Headers: []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, until.UnixMilli(), 10)}}}
}

// sumsModel is the oracle: a plain list of the final counts of single panes.
type sumsModel struct {
	panes []likes.Final
	logs  [len(likes.Windows)][]*kgo.Record
	end   time.Time
}

// drawSums draws bursts of likes over minutes to months, and erasures between them.
func drawSums(t *rapid.T, pane time.Duration) *sumsModel {
	m := &sumsModel{end: recordedStart}
	topics, totals := likes.DefaultTopics().Aggregations, make(map[likes.VideoID]int64)
	for range rapid.IntRange(1, 40).Draw(t, "bursts") {
		id := rapid.SampledFrom([]likes.VideoID{"cat", "dog", "cow"}).Draw(t, "video")
		if rapid.IntRange(0, 9).Draw(t, "erase") == 9 {
			m.panes, totals[id] = slices.DeleteFunc(m.panes, func(f likes.Final) bool { return f.Video == id }), 0
			for i := range m.logs {
				m.logs[i] = append(m.logs[i], tombstone(topics[i], id, m.end))
			}
			continue
		}
		m.end = m.end.Add(rapid.SampledFrom([]time.Duration{0, 0, 10 * pane, time.Hour, 7 * time.Hour, 20 * 24 * time.Hour}).Draw(t, "gap"))
		var burst []likes.Final
		for _, n := range slices.Sorted(slices.Values(rapid.SliceOfNDistinct(rapid.IntRange(0, 9), 1, 3, rapid.ID).Draw(t, "panes"))) {
			start := m.end.Add(time.Duration(n) * pane)
			f := likes.Final{Video: id, Start: start, End: start.Add(pane), Count: rapid.Uint64Range(1, 300).Draw(t, "likes"),
				Late: rapid.Uint64Range(0, 1).Draw(t, "late"), Unlikes: rapid.Uint64Range(0, 20).Draw(t, "unlikes")}
			totals[id] += int64(f.Count) - int64(f.Unlikes)
			f.Total = totals[id]
			burst = append(burst, f)
		}
		m.panes = append(m.panes, burst...)
		for i, w := range likes.Windows {
			for n := 0; n < likes.LongestWindow; n += w.Panes {
				f := sumOf(burst, id, m.end.Add(time.Duration(n)*pane), m.end.Add(time.Duration(n+w.Panes)*pane))
				if f.Type = w.Name; f.Count > 0 {
					m.logs[i] = append(m.logs[i], &kgo.Record{Topic: topics[i], Value: f.Append(nil)})
				}
			}
		}
		m.end = m.end.Add(likes.LongestWindow * pane)
	}
	return m
}

func sumOf(panes []likes.Final, id likes.VideoID, from, to time.Time) likes.Final {
	s := likes.Final{Video: id, Start: from, End: to}
	for _, f := range panes {
		if (f.Video == id || id == history.Site) && !f.Start.Before(from) && !f.End.After(to) {
			s.Count, s.Late, s.Unlikes, s.Total = s.Count+f.Count, s.Late+f.Late, s.Unlikes+f.Unlikes, f.Total
		}
	}
	if id == history.Site {
		s.Total = 0
	}
	return s
}

// earlierRelease is a store as a release writes it that keeps no rows of the site.
type earlierRelease struct{ *disk }

func (e earlierRelease) Write(rows []Row) error {
	rows = slices.DeleteFunc(rows, func(r Row) bool { return r.Key[0] == kv.HistoryKey && r.Key[1] >= 0x80 })
	for i, r := range rows {
		if r.Key[0] == kv.StateKey {
			rows[i].Value = bytes.Replace(r.Value, []byte(`,"site":true`), nil, 1)
		}
	}
	return e.disk.Write(rows)
}

// read makes a feed read all logs, each at its own pace, with rereads, saves, crashes and changes of the release.
// Like the reader of the past, it reads the beginning of a log after its end.
func (m *sumsModel) read(t *rapid.T, bound int, pane time.Duration) *Feed {
	var store Store
	if rapid.Bool().Draw(t, "store") {
		store = NewDisk()
	}
	f := openFeed(t, store, bound, pane)
	var next, saved [2 * len(likes.Windows)]int
	var logs [len(next)][]*kgo.Record
	for i, log := range m.logs {
		cut := rapid.IntRange(0, len(log)).Draw(t, "past")
		for k, r := range log {
			if r.Value == nil {
				cut = max(cut, k+1) // a crash forgets erasures, but the past is always read again up to the present
			}
		}
		logs[2*i], logs[2*i+1] = log[:cut], log[cut:]
	}
	advance := func(i, n int) {
		for ; n > 0 && next[i] < len(logs[i]); n-- {
			f.Take(logs[i][next[i]])
			next[i]++
		}
	}
	for range rapid.IntRange(0, 30).Draw(t, "steps") {
		i := rapid.IntRange(0, len(logs)-1).Draw(t, "log")
		switch rapid.IntRange(0, 8).Draw(t, "step") {
		case 5:
			next[i] = rapid.IntRange(0, next[i]).Draw(t, "reread")
		case 6:
			if f.save(); store != nil {
				saved = next
			}
		case 7:
			f, next = openFeed(t, store, bound, pane), saved
		case 8:
			if store != nil {
				f.cfg.Store = earlierRelease{store.(*disk)}
				f.save()
				f, saved = openFeed(t, store, bound, pane), next
			}
		default:
			advance(i, rapid.IntRange(1, 20).Draw(t, "records"))
		}
	}
	for i := range logs {
		advance(i, len(logs[i]))
	}
	if f.save(); store != nil && rapid.Bool().Draw(t, "restart") {
		f = openFeed(t, store, bound, pane)
	}
	return f
}

// Whatever a feed calls complete equals the plain sum within the bounds that it states. With enough room, all is
// complete, and the bounds are those that were asked for.
func TestSumsAgainstAModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pane := rapid.SampledFrom([]time.Duration{time.Minute, 2 * time.Second}).Draw(t, "pane")
		bound := rapid.SampledFrom([]int{1 << 20, 6000, 2500, 500}).Draw(t, "bound")
		m, roomy := drawSums(t, pane), bound == 1<<20
		f := m.read(t, bound, pane)
		if size := f.history.Bytes(); size > bound {
			t.Fatalf("the history has %d bytes", size)
		}
		now := m.end.Add(rapid.SampledFrom([]time.Duration{0, 48 * time.Hour}).Draw(t, "idle"))
		instant := rapid.Custom(func(t *rapid.T) time.Time {
			near := m.end
			if len(m.panes) > 0 {
				near = rapid.SampledFrom(m.panes).Draw(t, "near").Start
			}
			unit := rapid.SampledFrom([]time.Duration{pane, 30 * time.Minute, time.Hour, 24 * time.Hour}).Draw(t, "unit")
			return near.Truncate(unit).Add(time.Duration(rapid.IntRange(-1, 2).Draw(t, "units")) * unit)
		})
		for range 10 {
			bounds := rapid.SliceOfNDistinct(instant, 2, 4, time.Time.UnixMilli).Draw(t, "bounds")
			slices.SortFunc(bounds, time.Time.Compare)
			for _, id := range []likes.VideoID{"cat", history.Site} {
				m.checkSum(t, f, id, bounds[0], bounds[1], now, roomy)
				m.checkSums(t, f, id, bounds, now, roomy)
			}
			m.checkRanking(t, f, bounds[0], bounds[len(bounds)-1], now, roomy)
		}
	})
}

func (m *sumsModel) checkSum(t *rapid.T, f *Feed, id likes.VideoID, from, to, now time.Time, roomy bool) {
	got, err := f.Sum(id, from, to, now)
	if err != nil || got.From.After(from) || got.To.Before(to) ||
		roomy && (!got.From.Equal(from) || !got.To.Equal(to) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("sum from %v to %v: got %+v, %v", from, to, got, err)
	}
	want := sumOf(m.panes, id, got.From, got.To)
	since := slices.MaxFunc([]time.Time{got.From, got.CompleteSince}, time.Time.Compare)
	if got.Likes > want.Count || got.Likes < sumOf(m.panes, id, since.Add(24*time.Hour), got.To).Count ||
		!got.CompleteSince.After(got.From) && (got.Likes != want.Count || got.Late != want.Late || got.Unlikes != want.Unlikes) {
		t.Fatalf("sum from %v to %v: got %+v, want %+v", from, to, got, want)
	}
}

func (m *sumsModel) checkSums(t *rapid.T, f *Feed, id likes.VideoID, bounds []time.Time, now time.Time, roomy bool) {
	got, err := f.Sums(id, bounds, now)
	if err != nil || roomy && (!got.From.Equal(bounds[0]) || !got.To.Equal(bounds[len(bounds)-1]) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("sums between %v: got %+v, %v", bounds, got, err)
	}
	since, complete, end := slices.MaxFunc([]time.Time{got.From, got.CompleteSince}, time.Time.Compare), uint64(0), got.From
	for _, c := range got.Counts {
		want := sumOf(m.panes, id, c.Start, c.End)
		if c.Start.Before(end) || c.Count > want.Count || !c.Start.Before(since) && c != want {
			t.Fatalf("sums between %v: got %+v in %+v, want %+v", bounds, c, got, want)
		}
		if end = c.End; !c.Start.Before(since) {
			complete += c.Count
		}
	}
	if want := sumOf(m.panes, id, since, got.To).Count; complete != want {
		t.Fatalf("sums between %v: got %+v, want %d likes in the complete part", bounds, got, want)
	}
}

func (m *sumsModel) checkRanking(t *rapid.T, f *Feed, from, to, now time.Time, roomy bool) {
	got, err := f.MostLiked(from, to, now)
	if err != nil || roomy && (!got.Start.Equal(from) || !got.End.Equal(to) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("ranking from %v to %v: got %+v, %v", from, to, got, err)
	}
	var want []Ranked
	for _, id := range []likes.VideoID{"cat", "dog", "cow"} {
		if s := sumOf(m.panes, id, got.Start, got.End); s.InTime() > s.Unlikes {
			want = append(want, Ranked{id, s.InTime(), s.Unlikes, s.Total})
		}
	}
	if slices.SortFunc(want, rank); !got.CompleteSince.After(got.Start) && !slices.Equal(got.Videos, want) {
		t.Fatalf("ranking from %v to %v: got %+v, want %+v", from, to, got, want)
	}
}

// The all-time ranking equals the sorted totals, also when more videos fall or are erased than it has to spare.
func TestAllTimeIsTheSortedList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		store := rapid.SampledFrom([]Store{nil, NewDisk()}).Draw(t, "store")
		f, totals := openFeed(t, store, 0, time.Minute), make(map[likes.VideoID]int64)
		for range rapid.IntRange(1, 6).Draw(t, "rounds") {
			first, factor := rapid.IntRange(0, 150).Draw(t, "first"), rapid.Int64Range(-1, 40).Draw(t, "factor")
			for n := range rapid.SampledFrom([]int{1, 120, 260}).Draw(t, "videos") {
				l := likes.RunningCounts{Video: likes.VideoID(fmt.Sprint(first + n)), Total: factor * int64(n%17+1), AsOf: recordedStart}
				for w := range l.Windows {
					l.Windows[w] = empty(w, recordedStart, time.Minute)
				}
				if totals[l.Video] = l.Total; factor == 0 {
					f.Take(tombstone(f.cfg.Topics.Live, l.Video, recordedStart))
				} else {
					f.Take(&kgo.Record{Topic: f.cfg.Topics.Live, Value: l.Append(nil)})
				}
			}
			if store != nil && rapid.Bool().Draw(t, "restart") {
				f.save()
				f = openFeed(t, store, 0, time.Minute)
			}
			var want []Ranked
			for id, total := range totals {
				if total > 0 {
					want = append(want, Ranked{Video: id, Count: uint64(total), Total: total})
				}
			}
			slices.SortFunc(want, rank)
			want = want[:min(len(want), MaxTrending)]
			if err := f.refillAllTime(); err != nil || !slices.Equal(f.AllTime(), want) {
				t.Fatalf("got %v, %v, want %v", f.AllTime(), err, want)
			}
		}
	})
}

// The recorded rows of each format open whole, without Kafka, and again after the next save.
func TestRecordedStores(t *testing.T) {
	formats := []string{"2-site"} // format 2 with the rows of the site
	for format := range storeFormat {
		formats = append(formats, strconv.Itoa(format+1))
	}
	for _, format := range formats {
		text, err := os.ReadFile(fmt.Sprintf("testdata/store-%s.json", format))
		var rows map[string]string
		if err != nil || json.Unmarshal(text, &rows) != nil {
			t.Fatalf("format %s: %v: record it with -run TestRecordStore -record", format, err)
		}
		d := &disk{rows: make(map[string][]byte)}
		for key, value := range rows {
			k, _ := hex.DecodeString(key)
			d.rows[string(k)], _ = hex.DecodeString(value)
		}
		for range 2 {
			f, midnight := openFeed(t, d, 1<<20, time.Minute), recordedStart.Add(2*time.Hour)
			now := midnight.AddDate(0, 0, 5)
			windows, _ := f.History(len(likes.Windows)-1, "dog", recordedStart, now)
			day, _ := f.Sum("dog", midnight, now, now)
			hour, _ := f.MostLiked(midnight, midnight.Add(time.Hour), now)
			if len(windows.Counts) != 24 || day.Likes != 24 || day.CompleteSince.Unix() != 0 ||
				!slices.Equal(hour.Videos, []Ranked{{"dog", 12, 0, 36}, {"cat", 6, 0, 18}}) ||
				!slices.Equal(f.AllTime(), []Ranked{{"dog", 48, 0, 48}, {"cat", 24, 0, 24}}) {
				t.Errorf("format %s: got %d windows, %+v, %+v, %+v", format, len(windows.Counts), day, hour, f.AllTime())
			}
			if site, err := f.Sum(history.Site, midnight.Add(-70*time.Minute), now, now); site.Likes != 57 {
				t.Errorf("format %s: got %+v, %v for the site, want 57 likes", format, site, err)
			}
			f.save()
		}
	}
}
