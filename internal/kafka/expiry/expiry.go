// Package expiry finds out when Kafka may delete records that a stage has not read. It needs no running processor,
// and only the permission Describe.
package expiry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/offsetmeta"
)

// Patience is how long a record may wait for a running processor before its expiry is of interest.
const Patience = time.Minute

// Retention returns a topic's retention.ms, or "" if the settings lack it.
func Retention(configs kadm.ResourceConfigs, topic string) string {
	described, _ := configs.On(topic, nil)
	for _, c := range described.Configs {
		if c.Key == "retention.ms" {
			return c.MaybeValue()
		}
	}
	return ""
}

// Oldest describes the oldest record that waits.
type Oldest struct{ Stored, Expires time.Time }

// Find returns the oldest record of a topic beyond a group's offsets, if it was stored before the given time. The
// result is zero if there is none, or if the topic has no known limit of time.
func Find(
	ctx context.Context, admin *kadm.Client, topic string, committed map[int32]kadm.OffsetResponse, before time.Time,
) (Oldest, error) {
	stored, err := search(ctx, admin, topic, committed, before)
	if err != nil {
		return Oldest{}, fmt.Errorf("find the oldest record that waits in %s: %w", topic, err)
	}
	if stored.IsZero() {
		return Oldest{}, nil
	}
	configs, _ := admin.DescribeTopicConfigs(ctx, topic) // the note makes up for a failure
	retention := cmp.Or(Retention(configs, topic), offsetmeta.Parse(committed[0].Metadata).Retention)
	ms, _ := strconv.ParseInt(retention, 10, 64)
	if ms <= 0 || ms > math.MaxInt64/int64(time.Millisecond) {
		return Oldest{}, nil
	}
	return Oldest{stored, stored.Add(time.Duration(ms) * time.Millisecond)}, nil
}

// search finds the record's time to a second, by bisection, since gateways may not read the record itself.
func search(
	ctx context.Context, admin *kadm.Client, topic string, committed map[int32]kadm.OffsetResponse, before time.Time,
) (time.Time, error) {
	starts, err := admin.ListStartOffsets(ctx, topic)
	if err = errors.Join(err, starts.Error()); err != nil {
		return time.Time{}, err
	}
	// older reports whether a record from before a time waits.
	older := func(at time.Time) (waits bool, err error) {
		listed, err := admin.ListOffsetsAfterMilli(ctx, max(at.UnixMilli(), 0), topic)
		for p, first := range listed[topic] {
			waits = waits || first.Offset > max(committed[p].At, starts[topic][p].Offset)
		}
		return waits && at.UnixMilli() > 0, errors.Join(err, listed.Error())
	}
	if waits, err := older(before); err != nil || !waits {
		return time.Time{}, err
	}
	// The steps grow until one has gone too far, and then shrink.
	for step, passed := time.Second, false; step >= time.Second; {
		waits, err := older(before.Add(-step))
		if err != nil {
			return time.Time{}, err
		}
		if waits {
			before = before.Add(-step)
		}
		if passed = passed || !waits; passed {
			step /= 2
		} else {
			step *= 2
		}
	}
	return before.Add(-time.Second), nil
}
