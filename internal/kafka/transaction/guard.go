package transaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/markers"
)

// guard keeps one rule: before the first write to a partition, and again after its leader epoch has changed, the
// producer asks the leader whether an earlier transaction is open there. Markers get lost only while a partition has no
// leader, and that changes the epoch. A leader that refuses the question for good is taken to have nothing open, unless
// it has shown such a transaction before.
type guard struct {
	*markers.Guard
	checked map[topicPartition]int32 // the leader epoch in which nothing was open
	last    markers.Last             // as it was before the fence, which makes the coordinator forget it
}

// beforeFence asks the coordinator how the last transaction has ended. It first waits for the leader of the position's
// partition, since a producer that fences and then fails would take that knowledge with it.
func (p *Producer) beforeFence(ctx context.Context) error {
	if p.guard == nil {
		return nil
	}
	var home []*Partition
	if topic, number, ok := markers.Home(p.cfg.ID); ok {
		home = []*Partition{{topic: topic, number: number}}
	}
	return retry(ctx, func() error {
		// The leader epoch is learned first. If the transaction is still going on after that, it can lose its marker
		// only under a later one.
		p.topics.forget()
		err := both(func() error { return p.findCoordinator(ctx) }, func() error { return p.topics.locate(ctx, home) })
		if err != nil {
			return err
		}
		var open []markers.Part
		var described bool
		err = both(
			func() (err error) { p.guard.last, described, err = p.describe(ctx); return err },
			func() (err error) { open, err = p.openParts(ctx, home); return err })
		if described { // otherwise any part may be of this id
			open = earlier(open, identity{p.guard.last.Producer, p.guard.last.Epoch})
		}
		p.guard.Remember(p.cfg.ID, open)
		if err == nil && described && len(open) == 0 {
			p.pass(home)
		}
		return err
	})
}

// both calls two functions at the same time.
func both(a, b func() error) error {
	first := make(chan error)
	go func() { first <- a() }()
	second := b()
	return worse(<-first, second)
}

// describe returns the newest transaction, once the coordinator has written or skipped all markers that are due.
// If the coordinator refuses the request for good, described is false, and only the topics can show an outcome.
func (p *Producer) describe(ctx context.Context) (l markers.Last, described bool, err error) {
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = []string{p.cfg.ID}
	err = p.guard.Ask(ctx, kmsg.DescribeTransactions, func() error {
		return p.ask(ctx, req, func(r kmsg.Response) (err error) {
			l, err = markers.LastOf(r.(*kmsg.DescribeTransactionsResponse))
			return err
		})
	})
	if errors.Is(err, features.ErrRefused) {
		return markers.Last{}, false, nil
	}
	return l, err == nil, err
}

// Settle ends what earlier transactions have left open in some partitions, as the first write there would. It is for a
// caller that reads them before it writes. After an error, all later calls fail.
func (p *Producer) Settle(ctx context.Context, in map[string][]int32) error {
	var partitions []*Partition
	for topic, numbers := range in {
		for _, number := range numbers {
			partitions = append(partitions, &Partition{topic: topic, number: number})
		}
	}
	if p.failed == nil && p.guard != nil {
		p.failed = retry(ctx, func() error {
			p.topics.forget()
			return p.check(ctx, partitions, false)
		})
	}
	return p.failed
}

// check finds the leaders of the partitions, and applies the guard's rule. A part can be ended only by a transaction
// of its own. So if the present one has begun, check fails, and leaves the part to the next producer.
func (p *Producer) check(ctx context.Context, partitions []*Partition, begun bool) error {
	if err := p.topics.locate(ctx, partitions); err != nil || p.guard == nil {
		return err
	}
	var due []*Partition
	for _, part := range partitions {
		l, _ := p.topics.leader(part)
		if epoch, ok := p.guard.checked[topicPartition{part.topic, part.number}]; !ok || epoch != l.epoch {
			due = append(due, part)
		}
	}
	if len(due) == 0 {
		return nil
	}
	open, err := p.leftOpen(ctx, due)
	if err == nil && len(open) > 0 {
		if _, _, err = p.describe(ctx); err == nil { // the markers may have been under way
			open, err = p.leftOpen(ctx, due)
		}
	}
	if err != nil {
		return err
	}
	if begun && len(open) > 0 {
		err := fmt.Errorf("%w: the next attempt ends it", markers.ErrOpen)
		return &WriteError{open[0].Topic, open[0].Partition, err}
	}
	if err := p.finish(ctx, open); err != nil {
		return err
	}
	p.pass(due)
	return nil
}

// pass notes that nothing is open in the partitions, under their present leaders.
func (p *Producer) pass(partitions []*Partition) {
	for _, part := range partitions {
		l, _ := p.topics.leader(part)
		p.guard.checked[topicPartition{part.topic, part.number}] = l.epoch
	}
}

// earlier returns the parts that a producer wrote before its present epoch.
func earlier(parts []markers.Part, now identity) []markers.Part {
	return slices.DeleteFunc(slices.Clone(parts), func(part markers.Part) bool {
		return part.Producer != now.producer || part.Epoch >= now.epoch
	})
}

// leftOpen returns what the producer's earlier transactions have left open in the partitions.
func (p *Producer) leftOpen(ctx context.Context, partitions []*Partition) ([]markers.Part, error) {
	open, err := p.openParts(ctx, partitions)
	open = earlier(open, p.id)
	p.guard.Remember(p.cfg.ID, open)
	return open, err
}

// openParts asks all leaders of the partitions at once what is open there.
func (p *Producer) openParts(ctx context.Context, partitions []*Partition) (open []markers.Part, failed error) {
	var mu sync.Mutex
	var asking sync.WaitGroup
	for broker, led := range p.topics.byLeader(partitions) {
		asking.Go(func() {
			parts, err := p.guard.openAt(ctx, p.cfg.ID, broker, led)
			mu.Lock()
			defer mu.Unlock()
			open, failed = append(open, parts...), worse(failed, err)
		})
	}
	asking.Wait()
	return open, failed
}

// openAt returns what is open in the partitions that a broker leads, as far as the broker says. After an error, it
// returns what it has found until then.
func (g *guard) openAt(ctx context.Context, id string, broker int32, led []*Partition) ([]markers.Part, error) {
	found := findings{unanswered: slices.Clone(led)}
	err := g.Ask(ctx, kmsg.DescribeProducers, func() error { return g.ask(ctx, broker, &found) })
	if err != nil && !errors.Is(err, features.ErrRefused) {
		return found.open, err
	}
	for _, part := range found.unanswered {
		if err := g.CheckSeen(ctx, id, part.topic, part.number); err != nil {
			return found.open, part.failed(err)
		}
	}
	return found.open, nil
}

// findings collects the answers of a leader, who may refuse only some partitions.
type findings struct {
	open       []markers.Part
	unanswered []*Partition
}

// ask asks a broker about the partitions that it has not answered for.
func (g *guard) ask(ctx context.Context, broker int32, found *findings) (failed error) {
	req := kmsg.NewPtrDescribeProducersRequest()
	for _, part := range found.unanswered { // sorted by topic
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != part.topic {
			req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: part.topic})
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, part.number)
	}
	resp, err := req.RequestWith(ctx, g.Client.Broker(int(broker)))
	if err != nil {
		return found.unanswered[0].failed(err)
	}
	for _, t := range resp.Topics {
		for _, answer := range t.Partitions {
			switch err := kerr.ErrorForCode(answer.ErrorCode); {
			case err == nil:
				found.unanswered = slices.DeleteFunc(found.unanswered, func(part *Partition) bool {
					return part.topic == t.Topic && part.number == answer.Partition
				})
			case errors.Is(err, kerr.TopicAuthorizationFailed):
				g.Refused(t.Topic, err)
			case failed == nil || features.MayRefuse(failed):
				// A refusal must not hide that another partition has moved.
				failed = &WriteError{t.Topic, answer.Partition, err}
			}
			for _, a := range answer.ActiveProducers {
				if a.CurrentTxnStartOffset >= 0 {
					found.open = append(found.open, markers.Part{
						Topic: t.Topic, Partition: answer.Partition,
						Producer: a.ProducerID, Epoch: int16(a.ProducerEpoch), First: a.CurrentTxnStartOffset,
					})
				}
			}
		}
	}
	return failed
}

// finish gives each part the outcome of its transaction. It does so with a transaction without records, whose markers
// need no right on the cluster.
func (p *Producer) finish(ctx context.Context, open []markers.Part) error {
	slices.SortFunc(open, func(a, b markers.Part) int { return cmp.Compare(a.Topic, b.Topic) })
	byOutcome := make(map[markers.Outcome][]*Partition)
	for _, part := range open {
		outcome, err := p.guard.OutcomeOf(ctx, p.cfg.ID, p.known, part)
		if outcome == markers.Unknown {
			return &WriteError{part.Topic, part.Partition, fmt.Errorf("%w: %w: run %s",
				markers.ErrOpen, cmp.Or(err, errNoOutcome), markers.Remedy(part.Producer, true))}
		}
		byOutcome[outcome] = append(byOutcome[outcome], &Partition{topic: part.Topic, number: part.Partition})
	}
	// Do not stop halfway: Kafka would abort the transaction, and with it a committed part.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishWithin)
	defer cancel()
	for outcome, partitions := range byOutcome {
		if err := p.add(ctx, partitions); err != nil {
			return err
		}
		if err := p.end(ctx, outcome == markers.Committed); err != nil {
			return err
		}
		for _, part := range partitions {
			p.guard.Log.Warn("Kafka has lost the marker of a transaction: wrote it again; check with counter audit",
				"transactional_id", p.cfg.ID, "topic", part.topic, "partition", part.number, "outcome", outcome)
		}
	}
	return nil
}

// finishWithin bounds the two requests that end open parts.
const finishWithin = 10 * time.Second

var errNoOutcome = errors.New("its marker is lost, and nothing shows its outcome")

// known returns the outcome of the records that the producer's id wrote in an earlier epoch, if it is certain without
// reading any.
func (p *Producer) known(epoch int16) markers.Outcome {
	if p.id.producer != p.first.producer || epoch >= p.first.epoch {
		return markers.Committed // this producer wrote them, and would have stopped otherwise
	}
	return p.guard.last.OutcomeOf(p.id.producer, epoch, p.implicit)
}
