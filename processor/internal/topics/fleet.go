package topics

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/notes"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
)

// othersWithin bounds the search for other fleets, so that a broker that hangs does not stop a start.
const othersWithin = 2 * time.Second

// checkFleet returns an error that ends the process if one of its topics is in use under other names: a name is
// misspelled, or shared with another fleet. It comes before anything is created, joined or fenced, for all stages.
func (t *Set) checkFleet(ctx context.Context, listed kadm.TopicDetails) error {
	if !slices.ContainsFunc(listed.Names(), listed.Has) {
		return nil
	}
	own := t.Fleet[notes.Group]
	groups := []string{own + "-count", own + "-viewer"}
	for _, group := range groups {
		if err := t.checkGroup(ctx, group); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, othersWithin)
	defer cancel()
	others, _ := t.Admin.ListGroups(ctx) // those that this user may describe, on the brokers that answer
	for _, group := range others.Groups() {
		if slices.Contains(groups, group) || !strings.HasSuffix(group, "-count") && !strings.HasSuffix(group, "-viewer") {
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
	offsets, err := t.Admin.FetchOffsets(ctx, group)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) && !errors.Is(err, kerr.GroupAuthorizationFailed) {
		return fmt.Errorf("fetch offsets of group %s: %w", group, err)
	}
	for _, o := range offsets.Sorted() {
		other, ok := notes.FleetIn(o.Metadata)
		if !ok || other == t.Fleet || !other.Shares(t.Fleet) {
			continue
		}
		positions := likes.Topics{Ingestion: other[notes.Ingestion]}.WithInternal().Positions
		listed, err := t.Admin.ListTopics(ctx, o.Topic, positions)
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			err = t.compare(group, other, true)
		} else if id := listed[o.Topic].ID; err == nil && notes.Value(o.Metadata, "topic") == hex.EncodeToString(id[:]) {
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
func (t *Set) compare(group string, other notes.Fleet, ingests bool) error {
	var wrong, meant []string
	for i, own := range t.Fleet {
		switch n := notes.Name(i); {
		case own == other[n] || own == "" || other[n] == "" || slices.Contains(t.NewNames, own):
		case n == notes.Ingestion && !ingests:
		case n == notes.Repartition || n == notes.Live: // COUNT fills such a topic from its stores, or refuses it
			if t.logged.Changed(n.Setting(), other[n]) {
				t.Log.Warn("this processor names another topic than the fleet has used", "name", n.Setting(), "topic", own, "before", other[n])
			}
		default:
			wrong, meant = append(wrong, fmt.Sprintf("%s is %q, not %q", n.Setting(), own, other[n])), append(meant, own)
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	way := "to change such a name for good, stop all processors, and start them with COUNTER_NEW_NAMES=" + strings.Join(meant, ",")
	if len(meant) == 1 && meant[0] == t.Fleet[notes.Ingestion] {
		way = "to move to the new topic for good, wait until the old one is counted, stop all processors, and delete the topic " +
			likes.Topics{Ingestion: other[notes.Ingestion]}.WithInternal().Positions
	}
	return health.Stopf("this processor shares topics with the fleet of consumer group %s, but its %s: correct that (leave out any COUNTER_PREFIX), or give each fleet topics of its own, with COUNTER_PREFIX; %s",
		group, strings.Join(wrong, ", and its "), way)
}
