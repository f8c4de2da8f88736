package status

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/kclient"
)

const (
	// A processor keeps up if none of its records has waited for keepsUpWithin. It lags if one has waited for
	// lagsAfter, which is longer than a takeover. The gap keeps a fleet that falls behind evenly from having a laggard.
	keepsUpWithin = 10 * time.Second
	lagsAfter     = 20 * time.Second
)

// measureLags finds out how long the tasks' records have waited. It asks only Kafka, since a processor may be too slow
// to answer. After a failure, all lags stay 0: nobody is then known to keep up.
func (f observer) measureLags(ctx context.Context, s *sight) {
	if len(s.Processors) < 2 || s.partial || slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Unknown }) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	var topics []string
	for _, stage := range s.stages {
		topics = append(topics, stage.topic)
	}
	recent, err := kclient.ListSince(ctx, f.Client, s.now().Add(-keepsUpWithin).UnixMilli(), topics...)
	if err != nil || recent.Error() != nil {
		return
	}
	oldest := make([]time.Time, len(s.Tasks))
	var reading errgroup.Group
	reading.SetLimit(sampleReaders)
	for i, t := range s.Tasks {
		old := s.readable(t.topic, t.Partition)
		old.From = max(old.From, t.next)
		old.To = min(old.To, recent[t.topic][t.Partition].Offset)
		if t.committed && old.From < old.To {
			reading.Go(func() (err error) {
				oldest[i], err = f.storedAt(ctx, old)
				return err
			})
		}
	}
	if reading.Wait() != nil {
		return
	}
	for i, stored := range oldest {
		if !stored.IsZero() {
			// The newest position shows the brokers' time, also if this machine's clock is ahead.
			s.Tasks[i].lag = max(s.positionAt.Sub(stored), keepsUpWithin)
		}
	}
}

var errProducersTime = errors.New("likes have their producers' time, which does not show how long they have waited")

// storedAt returns when the first record of a range was stored, or the zero time if the range has only markers.
func (f observer) storedAt(ctx context.Context, r reader.Range) (time.Time, error) {
	records := reader.Open(f.Kafka, f.Brokers, r)
	defer records.Close()
	first, err := records.Next(ctx)
	switch {
	case errors.Is(err, io.EOF):
		return time.Time{}, nil
	case err != nil:
		return time.Time{}, err
	case r.Topic == f.Topics.Ingestion && !stampedByBroker(first[0]):
		return time.Time{}, errProducersTime
	}
	return first[0].Timestamp, nil
}

// laggard returns the processor that lags while all others keep up, and its lag. It returns nil if there is none, or
// if the cause is known.
func (s *sight) laggard() (*Processor, time.Duration) {
	lags := make(map[string]time.Duration)
	for _, t := range s.Tasks {
		lags[t.Processor] = max(lags[t.Processor], t.lag)
	}
	if _, unowned := lags[""]; unowned || len(lags) < 2 || len(s.Blocking) > 0 {
		return nil, 0
	}
	keepsUp := func(p Processor) bool { return lags[p.Name] < keepsUpWithin }
	behind := slices.DeleteFunc(slices.Clone(s.Processors), keepsUp)
	if len(behind) != 1 {
		return nil, 0
	}
	p := &behind[0]
	otherCheckFails := slices.ContainsFunc(p.Reasons, func(reason string) bool { return !ofStage(reason) })
	if lags[p.Name] < lagsAfter || otherCheckFails || p.Ready == Gone || s.cutOff(p) != "" {
		return nil, 0
	}
	return p, lags[p.Name]
}

// lagProblem reports the laggard, and returns its name, or "".
func (s *sight) lagProblem(add adder) string {
	p, lag := s.laggard()
	if p == nil {
		return ""
	}
	reasons := ""
	if len(p.Reasons) > 0 {
		reasons = "; it is not ready: " + strings.Join(p.Reasons, "; ")
	}
	add("stop that processor, unless it is restoring its stores or names another remedy: stopping it hands its work "+
		"over to the others, and loses no like unless Kafka has lost data too; then check its machine's CPU, memory and disk",
		"processor %s lags by %v, while the others keep up%s", p.Name, lag.Round(time.Second), reasons)
	return p.Name
}
