package features

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
)

// Subjects names what [Offer.Probe] asks about. None of them has to exist.
type Subjects struct {
	Topic           string // one whose old records processors delete
	Group           string
	TransactionalID string
}

// Probe sends each optional request that the brokers offer, in a form that changes nothing. It returns a weakness for
// each one that they refuse, or do not answer.
func (o Offer) Probe(ctx context.Context, cl *kgo.Client, about Subjects) []Weakness {
	p := prober{about, kadm.NewClient(cl)}
	probes := map[kmsg.Key]func(context.Context) error{
		kmsg.DescribeTransactions: p.describeTransactions,
		kmsg.ListTransactions:     p.listTransactions,
		kmsg.DescribeGroups:       p.describeGroups,
		kmsg.ListGroups:           p.listGroups,
	}
	if listed, err := p.admin.ListTopics(ctx, p.Topic); err != nil || listed.Has(p.Topic) {
		probes[kmsg.DescribeProducers] = p.describeProducers
		probes[kmsg.OffsetForLeaderEpoch] = p.epochEnd
		probes[kmsg.DeleteRecords] = p.deleteNothing
	}
	keys := slices.Sorted(maps.Keys(probes))
	errs := make([]error, len(keys))
	var refusals Refusals
	var asking sync.WaitGroup
	for i, key := range keys {
		if o.Has(key) {
			asking.Go(func() { errs[i] = refusals.Ask(ctx, key, func() error { return probes[key](ctx) }) })
		}
	}
	asking.Wait()
	var found []Weakness
	for i, err := range errs {
		if errors.Is(err, ErrRefused) {
			found = append(found, refusal(keys[i], err))
		} else if err != nil {
			what := fmt.Sprintf("it is not known whether the brokers allow the request %s: %v", keys[i].Name(), err)
			found = append(found, Weakness{what, "run the command again"})
		}
	}
	return found
}

type prober struct {
	Subjects
	admin *kadm.Client
}

func (p prober) describeTransactions(ctx context.Context) error {
	described, err := kclient.AskAgain(func() (kadm.DescribedTransactions, error) {
		return p.admin.DescribeTransactions(ctx, p.TransactionalID)
	})
	return except(cmp.Or(err, described[p.TransactionalID].Err), kerr.TransactionalIDNotFound)
}

func (p prober) listTransactions(ctx context.Context) error {
	_, err := p.admin.ListTransactions(ctx, []int64{0}, nil) // any one producer keeps the answer short
	return err
}

func (p prober) describeGroups(ctx context.Context) error {
	described, err := kclient.AskAgain(func() (kadm.DescribedGroups, error) {
		return p.admin.DescribeGroups(ctx, p.Group)
	})
	return except(cmp.Or(err, described.Error()), kerr.GroupIDNotFound)
}

func (p prober) listGroups(ctx context.Context) error {
	_, err := p.admin.ListGroups(ctx)
	return err
}

func (p prober) describeProducers(ctx context.Context) error {
	described, err := p.admin.DescribeProducers(ctx, kadm.TopicsSet{p.Topic: {0: {}}})
	return cmp.Or(err, described[p.Topic].Partitions[0].Err)
}

func (p prober) epochEnd(ctx context.Context) error {
	ends, err := p.admin.OffsetForLeaderEpoch(ctx, kadm.OffsetForLeaderEpochRequest{p.Topic: {0: 0}})
	return cmp.Or(err, ends[p.Topic][0].Err)
}

// deleteNothing deletes the records before offset 0. Only processors need the permission, so its lack says nothing.
func (p prober) deleteNothing(ctx context.Context) error {
	var before kadm.Offsets
	before.AddOffset(p.Topic, 0, 0, -1)
	deleted, err := p.admin.DeleteRecords(ctx, before)
	return except(cmp.Or(err, deleted.Error()), kerr.OffsetOutOfRange, kerr.TopicAuthorizationFailed)
}

// except returns err, or nil if it is one of the expected errors.
func except(err error, expected ...error) error {
	if slices.ContainsFunc(expected, func(e error) bool { return errors.Is(err, e) }) {
		return nil
	}
	return err
}
