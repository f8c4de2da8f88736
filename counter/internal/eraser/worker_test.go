package eraser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/erasures"
	"distributed-counter/internal/testing/race"
)

const interval = 3 * time.Minute

// model is a site in memory, and its own oracle: it knows which requests it has accepted, and which of them a
// finished round has carried out.
type model struct {
	t      *testing.T
	random *rand.Rand
	now    time.Time

	starts  []int64         // by partition
	records [][]*kgo.Record // by partition, all that were ever written
	layouts int
	most    int  // videos in a round
	busy    bool // an import is unfinished

	asked    []*asked
	rounds   []time.Time // when each began
	faults   int         // the chance of a fault in a step, in percent
	killed   bool
	noDelete bool // as in a mirror's copy
}

// asked is a request.
type asked struct {
	key       string
	partition int32
	videos    []string
	erased    map[string]bool // since the request, and not brought back by an import that overlaps with the erasure
	marked    bool
}

func newModel(t *testing.T, seed uint64, partitions int) *model {
	return &model{t: t, random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0), most: 1000,
		starts: make([]int64, partitions), records: make([][]*kgo.Record, partitions)}
}

func (m *model) worker() *worker {
	m.killed = false
	return &worker{site: m, interval: interval, now: func() time.Time { return m.now },
		log: slog.New(slog.DiscardHandler), rounds: func(string) {}, stalled: func(time.Time) {}}
}

func (m *model) write(p int32, key, value []byte) {
	m.records[p] = append(m.records[p],
		&kgo.Record{Partition: p, Offset: int64(len(m.records[p])), Key: key, Value: value, Timestamp: m.now})
}

func (m *model) ask(videos ...string) {
	key, value := erasures.Request(videos)
	p := m.random.Int32N(int32(len(m.records)))
	m.write(p, key, value)
	m.asked = append(m.asked, &asked{key: string(key), partition: p, videos: videos, erased: make(map[string]bool)})
}

func (m *model) askAny() {
	m.ask(fmt.Sprint(m.random.IntN(30)), fmt.Sprint(m.random.IntN(30)))
}

var errFault = errors.New("a fault")

// step does what a step does. The worker may be killed or fail before or after it, and requests come meanwhile.
func (m *model) step(do func()) error {
	for range 2 {
		if m.killed {
			return errFault
		}
		if m.random.IntN(100) < m.faults {
			m.killed = m.random.IntN(2) == 0
			return errFault
		}
		do()
		do = func() {
			if m.random.IntN(100) < m.faults {
				m.askAny()
			}
		}
	}
	return nil
}

func (m *model) read(context.Context) (q *Queue, err error) {
	err = m.step(func() {
		q = newQueue(m.starts...)
		for p, records := range m.records {
			for _, rec := range records[m.starts[p]:] {
				if err := q.add(rec); err != nil {
					m.t.Fatal(err)
				}
			}
		}
	})
	return q, err
}

func (m *model) layout(context.Context) (string, error) {
	if m.busy {
		return "", errors.New("an import is unfinished")
	}
	return fmt.Sprint(m.layouts), m.step(func() {})
}

func (m *model) room(context.Context) (int, error) { return m.most, m.step(func() {}) }

func (m *model) erase(_ context.Context, videos []string) error {
	if m.busy {
		m.t.Error("a round begins during an import")
	}
	m.rounds = append(m.rounds, m.now)
	m.now = m.now.Add(10 * time.Second)
	// Either leaves the videos as they are, without an error.
	spoiled := m.random.IntN(100) < m.faults
	if spoiled && m.random.IntN(2) == 0 {
		m.busy = true
	} else if spoiled {
		m.layouts++
	}
	for _, v := range videos {
		wanted := func(a *asked) bool { return !a.marked && slices.Contains(a.videos, v) }
		if !slices.ContainsFunc(m.asked, wanted) {
			m.t.Errorf("%s is erased, although no open request names it", v)
		}
		err := m.step(func() {
			for _, a := range m.asked {
				a.erased[v] = a.erased[v] || !spoiled
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *model) mark(_ context.Context, through map[int32]string) error {
	for p := range int32(len(m.records)) {
		if through[p] == "" {
			continue
		}
		err := m.step(func() {
			key, value := erasures.Mark(through[p])
			m.write(p, key, value)
			last := slices.IndexFunc(m.asked, func(a *asked) bool { return a.key == through[p] })
			for _, a := range m.asked[:last+1] {
				a.marked = a.marked || a.partition == p
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *model) delete(_ context.Context, before map[int32]int64) error {
	if m.noDelete {
		return errFault
	}
	return m.step(func() {
		for p, offset := range before {
			m.starts[p] = max(m.starts[p], offset)
		}
	})
}

// run lets a worker look every five seconds.
func (m *model) run(w *worker, d time.Duration) {
	for end := m.now.Add(d); m.now.Before(end); m.now = m.now.Add(5 * time.Second) {
		_ = w.step(m.t.Context())
	}
}

// Whatever fails, each request is carried out after it came, and none again once its round is marked.
func TestNoRequestIsLost(t *testing.T) {
	race.SkipDetector(t)
	for seed := range uint64(48) {
		m := newModel(t, seed, 1+int(seed%3))
		m.faults, m.noDelete = 1+m.random.IntN(15), seed%4 == 0
		w := m.worker()
		for range 200 {
			switch m.random.IntN(12) {
			case 0, 1:
				m.askAny()
			case 2:
				m.write(0, nil, []byte("7")) // another program's
			case 3, 4, 5:
				m.busy = m.random.IntN(4) == 0
			}
			if _ = w.step(t.Context()); m.killed {
				w = m.worker()
			}
			m.now = m.now.Add(time.Duration(m.random.IntN(60)) * time.Second)
		}
		m.faults, m.busy = 0, false
		m.run(w, 2*interval)
		for _, a := range m.asked {
			if slices.ContainsFunc(a.videos, func(v string) bool { return !a.erased[v] }) {
				t.Fatalf("seed %d: of the request for %q, only %v are erased", seed, a.videos, a.erased)
			}
		}
		for p, records := range m.records {
			for _, rec := range records[m.starts[p]:] {
				if r, _ := erasures.Parse(rec.Key, rec.Value); len(r.Videos) > 0 && !m.noDelete {
					t.Fatalf("seed %d: the request for %q is not deleted", seed, r.Videos)
				}
			}
		}
	}
}

func TestRoundsAreAnIntervalApart(t *testing.T) {
	race.SkipDetector(t)
	for _, restarts := range []bool{false, true} {
		m := newModel(t, 1, 1)
		w := m.worker()
		for i := range 1000 {
			m.ask(fmt.Sprint(i))
			if i%100 == 0 && restarts {
				w = m.worker()
			}
			_ = w.step(t.Context())
			m.now = m.now.Add(50 * time.Millisecond)
		}
		m.run(w, time.Hour)
		if len(m.rounds) != 2 || m.rounds[1].Sub(m.rounds[0]) < interval || !m.asked[999].erased["999"] {
			t.Errorf("with restarts %v: the rounds began at %v", restarts, m.rounds)
		}
	}
}

// A backlog is worked off without rests, and is not stalled meanwhile, unless it is a day old.
func TestABacklogOfFullRounds(t *testing.T) {
	m := newModel(t, 1, 1)
	m.most = 10
	began := m.now
	for i := range 35 {
		m.ask(fmt.Sprint(i))
	}
	stalled := func() time.Time {
		q, _ := m.read(t.Context())
		return q.Stalled()
	}
	w := m.worker()
	for range 2 {
		if _ = w.step(t.Context()); !stalled().Equal(m.now) {
			t.Errorf("after a round that has ended at %v, the queue is stalled since %v", m.now, stalled())
		}
	}
	m.now = m.now.Add(2 * longestBacklog)
	if _ = w.step(t.Context()); !stalled().Equal(began.Add(longestBacklog)) {
		t.Errorf("a backlog from %v is stalled since %v", began, stalled())
	}
	if _ = w.step(t.Context()); len(m.rounds) != 4 || !stalled().IsZero() {
		t.Errorf("after rounds at %v, the queue is stalled since %v", m.rounds, stalled())
	}
}

func TestAMarkFromTheFutureDelaysOneInterval(t *testing.T) {
	m := newModel(t, 1, 1)
	m.ask("cat")
	m.run(m.worker(), time.Minute)
	m.now = m.now.Add(-24 * time.Hour)
	m.ask("dog")
	m.run(m.worker(), interval+time.Minute)
	if !m.asked[1].erased["dog"] {
		t.Errorf("the rounds began at %v", m.rounds)
	}
}

func TestARoundTakesWholeRequests(t *testing.T) {
	m := newModel(t, 1, 1)
	m.ask("a", "b")
	m.ask("d", "b", "c")
	m.ask("e", "f")
	q, _ := m.read(t.Context())
	if r := q.next(5); !r.full || !slices.Equal(r.videos, []string{"a", "b", "c", "d"}) || r.through[0] != m.asked[1].key {
		t.Errorf("got %+v", r)
	}
	if err := q.add(&kgo.Record{Key: []byte("k"), Value: []byte(`{"version":2}`)}); !errors.Is(err, erasures.ErrNewer) {
		t.Errorf("a record of a later release: %v", err)
	}
}
