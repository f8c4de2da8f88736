// Package markers finds out how a transaction has ended whose marker a partition lacks.
//
// Kafka ends a transaction by writing a marker into each of its partitions. Some releases skip a partition that has no
// leader. That part of the transaction stays open, and the producer's next marker there would end it as well, whatever
// has become of the rest.
package markers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
)

// Outcome is how a transaction has ended.
type Outcome string

// The outcomes.
const (
	Unknown   Outcome = ""
	Committed Outcome = "committed"
	Aborted   Outcome = "aborted"
)

// ErrOpen is the error of a producer that does not write to a partition, because of a part that is open there.
var ErrOpen = errors.New("an earlier transaction with this id is still open")

// Remedy says what to do about a producer's transaction that has been open for too long. It is stuck if it lacks a
// marker. Kafka does not show whether a producer is alive.
func Remedy(producer int64, stuck bool) string {
	if stuck {
		return fmt.Sprintf("counter transactions --finish %d", producer)
	}
	return fmt.Sprintf("wait for it, and let that producer commit every second; only if it has stopped for good, "+
		"run counter transactions --abort %d, which discards the likes or other records of this transaction", producer)
}

// Part is what a producer has open in one partition.
type Part struct {
	Topic     string
	Partition int32
	Producer  int64
	Epoch     int16 // of its last record
	First     int64 // the offset of its first record
}

// Home returns the partition that has the position of the task with a transactional id.
func Home(id string) (topic string, partition int32, ok bool) {
	topic, number, _ := strings.Cut(id, "/")
	n, err := strconv.ParseUint(number, 10, 31)
	return topic, int32(n), err == nil
}

// Witnesses returns the topics in which the transactions of tasks show, the cheapest to read first.
func Witnesses(t likes.Topics, viewers pairs.Config) []string {
	all := []string{t.Positions, t.Changelog, t.Repartition}
	if viewers.On {
		all = append(all, viewers.Pairs)
	}
	return append(append(all, t.Aggregations[:]...), t.Live, t.Ingestion)
}

// Guard has what a producer needs to look for open parts, and to find their outcome.
type Guard struct {
	Client  *kgo.Client // asks the leaders; a client that has connections saves round trips
	Options []kgo.Opt   // of the clients that read records
	Topics  []string    // see [Witnesses]
	Log     *slog.Logger

	refusals features.Refusals
	warned   sync.Map // the topics of which Refused has warned

	mu   sync.Mutex      // guards seen
	seen map[place]int64 // the first offset of the newest part that was found open
}

// Refused warns, once for each topic, that this user may not look for open parts there.
func (g *Guard) Refused(topic string, err error) {
	if _, before := g.warned.LoadOrStore(topic, true); !before {
		g.Log.Warn("this user may not look for stuck transactions in a topic, so a marker that Kafka loses there "+
			"can double or drop records: grant Read on it", "topic", topic, "err", err)
	}
}

// OutcomeOf returns what has become of the rest of the transaction to which the parts belong. It reads the topics,
// unless known has the outcome for an epoch of the producer. The id is empty if no coordinator knows it any more.
func (g *Guard) OutcomeOf(ctx context.Context, id string, known func(int16) Outcome, parts ...Part) (Outcome, error) {
	// If two markers in a row were lost, a part has the records of two transactions, and one marker ends both.
	written := make(map[int16]time.Time)
	for _, p := range parts {
		err := g.scan(ctx, p.Topic, p.Partition, p.First, func(r *kgo.Record) bool {
			if r.ProducerID != p.Producer {
				return true
			}
			written[r.ProducerEpoch] = r.Timestamp
			return r.ProducerEpoch < p.Epoch
		})
		if err != nil {
			return Unknown, err
		}
		if _, ok := written[p.Epoch]; !ok { // Kafka has deleted the records
			written[p.Epoch] = time.Time{}
		}
	}
	var all Outcome
	for epoch, at := range written {
		var err error
		outcome := known(epoch)
		if outcome == Unknown && !at.IsZero() {
			outcome, err = g.search(ctx, id, witness{producer: parts[0].Producer, epoch: epoch, at: at})
		}
		if all = cmp.Or(all, outcome); outcome == Unknown || outcome != all {
			return Unknown, err
		}
	}
	return all, nil
}

// search looks for a transaction in the partition that has its task's position, and then wherever else it may show:
// PARTITION soon deletes its positions, and the position's partition may lack the marker, too.
func (g *Guard) search(ctx context.Context, id string, sought witness) (_ Outcome, failed error) {
	offered, err := features.Ask(ctx, g.Client)
	if err != nil {
		return Unknown, err
	}
	sought.unique = offered.HasNewTransactions()
	admin := kadm.NewClient(g.Client)
	near := func(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
		return kclient.ListSince(ctx, g.Client, max(sought.at.Add(-nearby).UnixMilli(), 0), topics...)
	}
	ask := func(topic string, partition int32) (witness, error) {
		w := sought
		start, err := offsetOf(ctx, near, topic, partition)
		if err == nil {
			w.next = max(start-1, 0) // an earlier record shows that none of these times was deleted
			err = g.scan(ctx, topic, partition, w.next, w.see)
		}
		return w, err
	}
	if topic, partition, ok := Home(id); ok {
		w, err := ask(topic, partition)
		if err != nil {
			return Unknown, err
		}
		if outcome, decided := w.verdict(true); decided {
			return outcome, nil
		}
	}
	if len(g.Topics) == 0 {
		return Unknown, nil
	}
	listed, err := admin.ListTopics(ctx, g.Topics...)
	if err != nil {
		return Unknown, fmt.Errorf("list topics: %w", err)
	}
	for _, topic := range g.Topics {
		for partition := range listed[topic].Partitions {
			w, err := ask(topic, partition)
			if outcome, decided := w.verdict(false); decided {
				return outcome, nil
			}
			failed = cmp.Or(failed, err)
		}
	}
	return Unknown, failed
}

// pollWithin bounds the wait for the next records of a scan.
const pollWithin = 10 * time.Second

// scan passes the records of a partition to see until that returns false, with markers and uncommitted records.
func (g *Guard) scan(ctx context.Context, topic string, partition int32, from int64, see func(*kgo.Record) bool) error {
	admin := kadm.NewClient(g.Client)
	start, err := offsetOf(ctx, admin.ListStartOffsets, topic, partition)
	if err != nil {
		return err
	}
	end, err := offsetOf(ctx, admin.ListEndOffsets, topic, partition)
	if err != nil {
		return err
	}
	from = max(from, start)
	cl, err := kclient.New(append(slices.Clip(g.Options), kgo.KeepControlRecords(),
		kgo.FetchIsolationLevel(kgo.ReadUncommitted()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().At(from)}}))...)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer cl.Close()
	for from < end {
		polling, cancel := context.WithTimeout(ctx, pollWithin)
		fetches := cl.PollFetches(polling)
		cancel()
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read %s/%d from offset %d: %w", topic, partition, from, err)
		}
		for r := range fetches.RecordsAll() {
			if from = r.Offset + 1; !see(r) {
				return nil
			}
		}
	}
	return nil
}

// offsetOf returns an offset of one partition, also if other partitions of the topic have no leader.
func offsetOf(
	ctx context.Context, list func(context.Context, ...string) (kadm.ListedOffsets, error),
	topic string, partition int32,
) (int64, error) {
	listed, err := list(ctx, topic)
	o, ok := listed.Lookup(topic, partition)
	if !ok || o.Err != nil {
		return 0, fmt.Errorf("list the offsets of %s/%d: %w", topic, partition,
			cmp.Or(o.Err, err, error(kerr.UnknownTopicOrPartition)))
	}
	return o.Offset, nil
}
