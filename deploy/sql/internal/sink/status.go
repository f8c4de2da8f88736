package sink

import (
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
)

// status tells the operator whether a table is up to date: in the log, in /readyz, and as a lag.
// It is safe for concurrent use.
type status struct {
	log      *slog.Logger
	table    string
	awaiting sync.Once

	mu        sync.Mutex
	check     *admin.Check // nil while the table is not shown
	gap       string       // why the table lacks rows for good, until an operator accepts that
	since     time.Time    // since when something waits for the database; zero if nothing does
	failing   bool         // the database has failed, and has stored nothing since
	confirmed time.Time    // when Kafka last showed the table to be current, or else the program's start
	doubt     string       // why the table may lack later records; only a confirmation ends it
	warned    bool         // the log has a failure, but not its end
}

// show adds the table to /readyz.
func (st *status) show(health *admin.Health) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if st.check == nil {
		st.check = health.Check("table " + st.table)
	}
}

// hide notes that there is no such table, which is no lag.
func (st *status) hide() {
	st.current(time.Now())
	st.mu.Lock()
	defer st.mu.Unlock()
	st.check.Remove()
	st.check = nil
}

// lacks notes why the table is not whole, or with "" that it is. The program is unready meanwhile, but copies on.
func (st *status) lacks(reason string) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if reason == st.gap {
		return
	}
	if reason != "" {
		st.log.Warn("a table is not whole", "err", reason)
	}
	st.gap = reason
	st.report()
}

func (st *status) isIncomplete() bool {
	st.mu.Lock()
	defer st.mu.Unlock()
	return st.gap != ""
}

// waits notes that records are about to be stored.
func (st *status) waits(records []*kgo.Record) {
	st.mu.Lock()
	defer st.mu.Unlock()
	for _, r := range records {
		if st.since.IsZero() || r.Timestamp.Before(st.since) {
			st.since = r.Timestamp
		}
	}
}

// failed reports a failure that will be retried. A refusal or a failure of the database makes the program unready. An
// outage of Kafka does not, as in the other programs.
func (st *status) failed(err error) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.warned = true
	st.log.Warn("a table is not being updated; trying again", "err", err)
	reason := strings.Join(strings.Fields(err.Error()), " ")
	if !isDatabaseError(err) {
		st.doubt = reason
		st.report()
		return
	}
	st.failing = true
	if st.since.IsZero() {
		st.since = time.Now()
	}
	st.check.NotReady(reason)
}

// unreadRecords is a reason for [status.behind].
const unreadRecords = "Kafka has records that are not read yet"

// behind notes that the table may lack records, although nothing has failed.
func (st *status) behind(reason string) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.doubt = reason
	st.report()
}

// stored notes that the database has all that was read. Other partitions may be out of reach all the same.
func (st *status) stored() {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.failing = false
	st.since = time.Time{}
	st.report()
}

// current notes that this instance has stored its share of what Kafka had at the given time.
func (st *status) current(at time.Time) {
	st.mu.Lock()
	st.confirmed = at
	st.doubt = ""
	st.mu.Unlock()
	st.stored()
}

// awaitsTopics notes that there is nothing to copy yet, which is no lag.
func (st *status) awaitsTopics() {
	const note = "waiting for a processor to create the topics"
	st.current(time.Now())
	st.mu.Lock()
	defer st.mu.Unlock()
	st.check.ReadyWith(note)
	st.awaiting.Do(func() { st.log.Info(note) })
}

// report updates the check, unless that shows a failure of the database. The caller holds mu.
func (st *status) report() {
	if st.failing {
		return
	}
	if st.gap != "" {
		st.check.NotReady(st.gap)
	} else {
		st.check.ReadyWith(st.doubt)
	}
	if st.warned && st.doubt == "" {
		st.warned = false
		st.log.Info("a table is no longer held up")
	}
}

// isHeldUp reports whether a failure of the database or of Kafka lasts.
func (st *status) isHeldUp() bool {
	st.mu.Lock()
	defer st.mu.Unlock()
	return st.warned
}

func (st *status) isFailing() bool {
	st.mu.Lock()
	defer st.mu.Unlock()
	return st.failing
}

func (st *status) lag() (lag time.Duration) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if !st.since.IsZero() {
		lag = time.Since(st.since)
	}
	if st.doubt != "" {
		lag = max(lag, time.Since(st.confirmed))
	}
	return lag
}

func lagGauge(all []*status) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_sql_lag_seconds",
		Help: "The age of the oldest record that counter-sql has read and not stored, " +
			"or for how long it has failed to update a table or to catch up with Kafka, whichever is longer.",
	}, func() float64 {
		var longest time.Duration
		for _, st := range all {
			longest = max(longest, st.lag())
		}
		return longest.Seconds()
	})
}
