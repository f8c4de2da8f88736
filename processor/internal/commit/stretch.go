package commit

import (
	"cmp"
	"sync"
	"time"
)

const (
	// judgeEvery is the least time over which transactions are averaged.
	judgeEvery = time.Second
	// forgetAfter is how long an interval stays stretched without a transaction.
	forgetAfter = 5 * time.Second
	// longestStretched bounds a stretched interval. Gateways would take a longer one for a standstill.
	longestStretched = time.Second
	// A halving has failed if it is undone within failsWithin. It is tried again after retryAfter.
	failsWithin = 4 * time.Second
	retryAfter  = time.Minute
	// longestRest bounds [Tempo.Rest].
	longestRest = 2 * time.Second
	// renewEvery is how often the quickest transaction may be replaced by a slower one, since the brokers may move.
	renewEvery = 10 * time.Minute
	// leastSample is the number of transactions that it takes to show that.
	leastSample = 100
)

// stretch lengthens an interval while the transactions of many tasks wait for each other. A transaction has waited for
// as long as it took beyond the quickest one. A distant broker slows that one down too, and so does not look busy.
//
// The interval only doubles or halves, so that processors which judge differently still share every other beat.
//
// It doubles if the average wait exceeds a third of the interval, and halves below an eighth.
type stretch struct {
	mu        sync.Mutex
	doublings int
	last      time.Time // when the last transaction ended

	halvedAt time.Time
	least    int // the doublings that a failed halving has shown to be needed
	leastAt  time.Time

	quickest time.Duration
	recent   sample // the transactions that are not judged yet
	period   sample // those that may replace quickest
}

// sample sums up the transactions since some time.
type sample struct {
	since         time.Time
	count         int
	sum, quickest time.Duration
}

func (s *sample) add(took time.Duration) {
	s.count++
	s.sum += took
	s.quickest = min(cmp.Or(s.quickest, took), took)
}

func (s *sample) average() time.Duration { return s.sum / time.Duration(s.count) }

// interval returns what a configured interval is stretched to, or 0 if it is not.
func (s *stretch) interval(now time.Time, configured time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.doublings == 0 || now.Sub(s.last) > forgetAfter {
		return 0
	}
	return configured << s.doublings
}

// rest returns twice the time for which a transaction has waited, within a bound.
func (s *stretch) rest(took time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return min(2*(took-s.quickest), longestRest)
}

// committed notes a transaction, of tasks whose configured interval is given.
func (s *stretch) committed(now time.Time, took, configured time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Sub(s.last) > forgetAfter {
		s.doublings = 0
		s.recent = sample{since: now}
	}
	s.last = now
	s.learnQuickest(now, took, configured)
	s.recent.add(took)
	if now.Sub(s.recent.since) >= judgeEvery {
		s.judge(now, configured<<s.doublings)
		s.recent = sample{since: now}
	}
}

// learnQuickest takes a slower transaction for the quickest only after a whole period in which transactions hardly
// waited for each other. Distant brokers delay all of them alike, and an overload does not.
func (s *stretch) learnQuickest(now time.Time, took, configured time.Duration) {
	if now.Sub(s.period.since) > renewEvery {
		if s.period.count >= leastSample && s.period.average()-s.period.quickest <= configured/3 {
			s.quickest = s.period.quickest
		}
		s.period = sample{since: now}
	}
	s.period.add(took)
	s.quickest = min(cmp.Or(s.quickest, took), took)
}

// judge gives an interval room for a transaction of PARTITION, one of COUNT, and their markers.
func (s *stretch) judge(now time.Time, interval time.Duration) {
	waited := s.recent.average() - s.quickest
	if now.Sub(s.leastAt) > retryAfter {
		s.least = 0
	}
	switch {
	case waited > interval/3 && 2*interval <= longestStretched:
		s.doublings++
		if now.Sub(s.halvedAt) < failsWithin {
			s.least, s.leastAt = s.doublings, now
		}
		s.halvedAt = time.Time{}
	case waited < interval/8 && s.doublings > s.least, waited < interval/16 && s.doublings > 0:
		s.doublings--
		s.halvedAt = now
	}
}
