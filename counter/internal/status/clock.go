package status

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/transactions"
)

const (
	// maxSkew is how far the brokers' clock may differ from this machine's before that is a problem.
	maxSkew = 5 * time.Second
	// maxFuture is how far in the future counts may be final before that is a problem. It allows for clocks that
	// differ, and for windows that close during the look.
	maxFuture = time.Minute
	// positionWithin is how long to wait for a new position.
	positionWithin = 2 * time.Second
	// positionEvery is the longest time between two positions of a processor at work.
	positionEvery = time.Minute + positionWithin
	// readyFor is how long a stuck processor still says that it is ready.
	readyFor = 20 * time.Second
)

func stampedByBroker(rec *kgo.Record) bool { return rec.Attrs.TimestampType() == 1 }

// now returns the time of the look by the brokers' clock.
func (s *sight) now() time.Time { return s.At.Add(s.skew) }

// compareClocks finds out whether windows and transactions only seem late, because the brokers' clock is behind.
// An old timestamp does not prove that, since processors may be stuck. So it takes the timestamp of a position
// that is written after the look began. If none comes, the clocks are taken to be equal, unless all processors are
// ready: then their newest position is recent.
func (f observer) compareClocks(ctx context.Context, s *sight) {
	tooLong := func(t transactions.Transaction) bool {
		return transactions.TooLong(&t, s.cfg.TransactionTimeout, s.now())
	}
	if len(s.Processors) == 0 || s.overdue() == 0 && !slices.ContainsFunc(s.Transactions, tooLong) {
		return
	}
	unready := func(p Processor) bool { return p.Ready != IsReady }
	seemsOld := !s.positionAt.IsZero() && s.At.Sub(s.positionAt) > positionEvery+readyFor
	if seemsOld && !slices.ContainsFunc(s.Processors, unready) {
		s.skew = min(s.skew, s.positionAt.Add(positionEvery).Sub(s.At))
	}
	ctx, cancel := context.WithTimeout(ctx, positionWithin)
	defer cancel()
	topic := f.Topics.Positions
	end, ok := s.end.Lookup(topic, 0)
	if !ok || end.Err != nil {
		return
	}
	const enough = 4 // offsets: transaction markers take some
	r := reader.Open(f.Kafka, f.Brokers,
		reader.Range{Topic: topic, From: end.Offset, To: end.Offset + enough})
	defer r.Close()
	if records, err := r.Next(ctx); err == nil && stampedByBroker(records[0]) {
		if skew := records[0].Timestamp.Sub(s.At); skew < 0 {
			s.skew = skew
		}
	}
}

// futureProblem reports counts that are final in the future, and returns whether it did. It goes by this machine's
// clock, because idle tasks write no position until then: their newest ones still show the brokers' wrong time.
func (s *sight) futureProblem(add adder) bool {
	ahead := s.FinalUntil.Sub(s.At)
	if ahead <= maxFuture {
		return false
	}
	add("check the clocks of the brokers, the processors and this machine; if they are right, wait: "+
		"a closed window stays closed, so this ends by itself at "+date(s.FinalUntil),
		"windows are final up to %s, which is %v in the future: a clock was ahead, or one is still wrong. "+
			"Totals stay exact, but unless this machine's clock is behind, "+
			"new likes appear in no ranking or sum until then",
		date(s.FinalUntil), ahead.Round(time.Second))
	return true
}

func (s *sight) clockProblems(add adder) {
	if s.futureProblem(add) {
		return
	}
	const remedy = "synchronize the clocks of the brokers and of this machine: the brokers' clock gives likes their minutes"
	if s.skew > maxSkew {
		add(remedy, "the brokers' clock is %v ahead of this machine's clock", s.skew.Round(time.Second))
	} else if s.skew < -maxSkew {
		add(remedy, "the brokers' clock is %v behind this machine's clock", -s.skew.Round(time.Second))
	}
}
