package topics

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
)

// othersWithin bounds each step of the search for other fleets, so that a broker that hangs does not stop a start.
const othersWithin = 2 * time.Second

// checkFleet returns an error that ends the process if one of its topics is in use under other names: a name is
// misspelled, or shared with another fleet. It comes before anything is created, joined or fenced, for all stages.
func (t *Set) checkFleet(ctx context.Context, listed kadm.TopicDetails) error {
	if !slices.ContainsFunc(listed.Names(), listed.Has) {
		return nil
	}
	own := t.Fleet[offsetmeta.Group]
	groups := []string{schema.CountGroup(own), schema.ViewerGroup(own)}
	for _, group := range groups {
		if err := t.checkGroup(ctx, group); err != nil {
			return err
		}
	}
	listing, cancel := context.WithTimeout(ctx, othersWithin)
	defer cancel()
	others, _ := t.Admin.ListGroups(listing) // those that this user may describe, on the brokers that answer
	ctx, cancel = context.WithTimeout(ctx, othersWithin)
	defer cancel()
	for _, group := range others.Groups() {
		if !schema.IsStageGroup(group) || slices.Contains(groups, group) {
			continue
		}
		if stop, ok := errors.AsType[*health.StopError](t.checkGroup(ctx, group)); ok {
			return stop
		}
	}
	return nil
}

// checkGroup compares the names with those in the offsets of a group.
func (t *Set) checkGroup(ctx context.Context, group string) error {
	offsets, err := offsetmeta.Fetch(ctx, t.Admin, group)
	if err != nil && !errors.Is(err, kerr.GroupAuthorizationFailed) {
		return err
	}
	for _, topic := range slices.Sorted(maps.Keys(offsets)) {
		other := offsets[topic][0].Fleet
		if other == t.Fleet || !other.Shares(t.Fleet) {
			continue
		}
		positions := likes.Topics{Ingestion: other[offsetmeta.Ingestion]}.WithInternal().Positions
		listed, err := t.Admin.ListTopics(ctx, topic, positions)
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			err = t.compare(group, other, true)
		} else if _, current := offsets[topic].Of(listed[topic].ID)[0]; err == nil && current {
			err = t.compare(group, other, listed.Has(positions)) // otherwise the offset is a copy, or a leftover
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// compare judges the names of a fleet with which this processor shares a topic. The last argument is false if that
// fleet's ingestion topic is retired.
func (t *Set) compare(group string, other offsetmeta.Fleet, ingests bool) error {
	var right, meant []string
	for i, own := range t.Fleet {
		switch n := offsetmeta.Name(i); {
		case own == other[n] || own == "" || other[n] == "" || slices.Contains(t.NewNames, own):
		case n == offsetmeta.Ingestion && !ingests:
		case n == offsetmeta.Repartition || n == offsetmeta.Live:
			// COUNT fills such a topic from its stores, or refuses it
			if t.logged.Changed(n.Setting(), other[n]) {
				t.Log.Warn("this processor names another topic than the fleet has used",
					"name", n.Setting(), "topic", own, "before", other[n])
			}
		default:
			right = append(right, fmt.Sprintf("%s to %q, not %q", n.Setting(), other[n], own))
			meant = append(meant, own)
		}
	}
	if len(right) == 0 {
		return nil
	}
	way := "; to change such a name for good, stop all processors, and start them with COUNTER_NEW_NAMES=" +
		strings.Join(meant, ",")
	switch {
	case slices.Contains(meant, t.Fleet[offsetmeta.Group]):
		way = "" // the stores and the changelog belong to the group
	case len(meant) == 1 && meant[0] == t.Fleet[offsetmeta.Ingestion]:
		way = "; to move to the new topic for good, wait until the old one is counted, stop all processors, " +
			"and delete the topic " + likes.Topics{Ingestion: other[offsetmeta.Ingestion]}.WithInternal().Positions
	}
	return health.Stopf("this processor shares topics with the fleet of consumer group %s, but not all its names: "+
		"set %s (leave out any COUNTER_PREFIX), or give this processor topics and a COUNTER_DATA_DIR of its own%s",
		group, strings.Join(right, ", and "), way)
}
