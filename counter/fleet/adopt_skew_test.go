package fleet_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/adopt"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
)

// logs holds the committed records of topics, by partition.
type logs map[string][][]*kgo.Record

// failover is a site that has counted for a while, and the site that gets copies of its topics.
type failover struct {
	*testing.T
	*rand.Rand
	likes.Topics
	from, to *site
	original logs
	copied   logs // at first, all that the documented mirror copies
}

const skewPane = 4 * time.Second

func newSkewSite(t *testing.T) *site {
	s := newSite(t)
	s.Cfg.Pane, s.Cfg.Grace, s.Cfg.OutputPartitions = skewPane, time.Second, [3]int{2, 1, 1}
	s.Cfg.CommitInterval, s.Cfg.LiveInterval = time.Second, time.Second
	return s
}

func inFailover(t *testing.T, name string, seed uint64, test func(*failover)) {
	t.Run(name, func(t *testing.T) {
		race.SkipSlow(t)
		synctest.Test(t, func(t *testing.T) {
			f := &failover{T: t, Rand: rand.New(rand.NewPCG(seed, 7)), from: newSkewSite(t), to: newSkewSite(t)}
			f.Topics = f.from.Cfg.Topics
			f.check(f.from.run(3 * time.Second))
			stopped := make(chan error)
			go func() { stopped <- f.from.run(13 * skewPane) }()
			for i := range 200 { // the last likes come after the processor has ended
				f.like(f.from, fmt.Sprint(i))
				time.Sleep(time.Duration(f.IntN(600)) * time.Millisecond)
			}
			f.check(<-stopped)
			f.original = f.read(f.from, append(f.Aggregations[:], f.Ingestion, f.Changelog, f.Positions, f.Repartition, f.Live)...)
			f.copied = f.read(f.from, append(f.Aggregations[:], f.Ingestion, f.Changelog)...)
			test(f)
		})
	})
}

func (f *failover) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *failover) like(s *site, key string) {
	s.Produce(&kgo.Record{
		Topic: f.Ingestion, Partition: f.Int32N(2), Value: fmt.Appendf(nil, "v%d", f.IntN(20)),
		Headers: []kgo.RecordHeader{{Key: likes.KeyHeader, Value: []byte(key)}},
	})
}

func (f *failover) read(s *site, topics ...string) logs {
	admin, all := kadm.NewClient(s.Client), logs{}
	starts, err := admin.ListStartOffsets(f.Context(), topics...)
	f.check(err)
	ends, err := admin.ListCommittedOffsets(f.Context(), topics...)
	f.check(err)
	for _, topic := range topics {
		all[topic] = make([][]*kgo.Record, len(ends[topic]))
		for p, end := range ends[topic] {
			r := reader.Range{Topic: topic, Partition: p, From: starts[topic][p].Offset, To: end.Offset}
			f.check(reader.All(f.Context(), s.Cfg.Client, s.Cfg.Brokers, r, func(r *kgo.Record) error {
				all[topic][p] = append(all[topic][p], r)
				return nil
			}))
		}
	}
	return all
}

// lag cuts each partition of the topics at random, between two shares of its length.
func (f *failover) lag(least, most float64, topics ...string) {
	for _, topic := range topics {
		for p, records := range f.copied[topic] {
			f.copied[topic][p] = slices.Clone(records[:int(float64(len(records))*(least+f.Float64()*(most-least)))])
		}
	}
}

func (f *failover) send(records ...*kgo.Record) {
	var all []*kgo.Record
	for _, r := range records {
		all = append(all, &kgo.Record{Topic: r.Topic, Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp})
	}
	f.to.Client.ForceMetadataRefresh()
	f.check(f.to.Client.ProduceSync(f.Context(), all...).FirstErr())
}

// mirror writes the copies, and starts a processor, which must refuse them.
func (f *failover) mirror() {
	for topic, partitions := range f.copied {
		config := map[string]*string{"retention.ms": new("-1"), "cleanup.policy": new("delete")}
		switch topic {
		case f.Changelog, f.Live:
			config["cleanup.policy"] = new("compact")
		case f.Ingestion:
			config["retention.ms"] = new("3600000")
		}
		_, err := kadm.NewClient(f.to.Client).CreateTopic(f.Context(), int32(len(partitions)), 1, config, topic)
		f.check(err)
		f.send(slices.Concat(partitions...)...)
	}
	if err := f.to.run(time.Minute); err == nil {
		f.Fatal("a processor counts in copies that are not adopted")
	}
}

func (f *failover) plan() (*fleet.Fleet, *fleet.Adoption, error) {
	time.Sleep(time.Minute) // the group forgets the processor
	c := f.to.Cfg
	fl, err := fleet.Open(fleet.Config{Brokers: c.Brokers, Kafka: c.Client, Topics: c.Topics, Group: c.Group, Grace: c.Grace})
	f.check(err)
	f.Cleanup(fl.Close)
	plan, err := fl.PlanAdoption(f.Context())
	return fl, plan, err
}

// adopt adopts the copies, and counts some new likes until all their windows are final.
func (f *failover) adopt() *fleet.Adoption {
	fl, plan, err := f.plan()
	f.check(err)
	if len(plan.Risks) > 0 {
		if err := fl.Adopt(f.Context(), plan); err == nil || !strings.Contains(err.Error(), "Fleet.Force") {
			f.Fatalf("got %v, want a refusal of the risks %q", err, plan.Risks)
		}
		fl = fl.Force()
	}
	f.check(fl.Adopt(f.Context(), plan))
	for i := range 20 {
		f.like(f.to, fmt.Sprint("new", i))
	}
	f.check(f.to.run(14 * skewPane))
	return plan
}

func (f *failover) mustRisk(text string) {
	f.Helper()
	if _, plan, err := f.plan(); err != nil || !strings.Contains(strings.Join(plan.Risks, "\n"), text) {
		f.Errorf("got %+v, %v; want the risk %q", plan, err, text)
	}
}

// totals returns each video's total in a changelog.
func (f *failover) totals(l logs) map[string]int64 {
	totals := map[string]int64{}
	for _, r := range slices.Concat(l[f.Changelog]...) {
		if v, err := window.ParseVideo(r.Value); err == nil && likes.CheckVideoID(r.Key) == nil {
			totals[string(r.Key)] = v.Total()
		}
	}
	return totals
}

// mustBeExact recounts. A like counts if the new site has it, or if it is in the copied totals.
// Each of its windows has one final count, unless the plan says that it is missing.
func (f *failover) mustBeExact(plan *fleet.Adoption) {
	f.Helper()
	now := f.read(f.to, append(f.Aggregations[:], f.Ingestion, f.Changelog)...)
	type final struct {
		topic, video string
		end          int64
	}
	totals, want, seen := map[string]int64{}, map[final]uint64{}, map[string]bool{}
	count := func(r *kgo.Record) {
		if key := string(r.Headers[0].Value); !seen[key] {
			seen[key] = true
			totals[string(r.Value)]++
			for i, w := range likes.Windows {
				end := w.First(likes.PaneOf(r.Timestamp.UnixMilli(), skewPane)) + likes.Pane(w.Panes)
				want[final{f.Aggregations[i], string(r.Value), end.Start(skewPane).UnixMilli()}]++
			}
		}
	}
	for _, r := range slices.Concat(now[f.Ingestion]...) {
		count(r)
	}
	newest := map[string]likes.Pane{}
	for _, r := range slices.Concat(f.copied[f.Changelog]...) {
		if v, err := window.ParseVideo(r.Value); err == nil && likes.CheckVideoID(r.Key) == nil {
			newest[string(r.Key)] = max(newest[string(r.Key)], v.Newest)
		}
	}
	for _, r := range slices.Concat(f.original[f.Ingestion]...) {
		if likes.PaneOf(r.Timestamp.UnixMilli(), skewPane) <= newest[string(r.Value)] {
			count(r)
		}
	}
	if got := f.totals(now); !maps.Equal(got, totals) {
		f.Errorf("totals are %v, want %v", got, totals)
	}
	var missing []adopt.MissingFinals
	for i, topic := range f.Aggregations {
		for _, r := range slices.Concat(now[topic]...) {
			got, err := likes.ParseFinal(r.Value)
			f.check(err)
			at := final{topic, string(got.Video), got.End.UnixMilli()}
			if want[at] != got.Count {
				f.Errorf("the final count %s is repeated or wrong: want %d", r.Value, want[at])
			}
			delete(want, at)
		}
		var ends []int64
		for at := range want {
			if at.topic == topic {
				ends = append(ends, at.end)
			}
		}
		if ends != nil {
			from := time.UnixMilli(slices.Min(ends)).Add(-time.Duration(likes.Windows[i].Panes) * skewPane)
			missing = append(missing, adopt.MissingFinals{Topic: topic, From: from.UTC(), Until: time.UnixMilli(slices.Max(ends)).UTC()})
		}
	}
	same := func(a, b adopt.MissingFinals) bool {
		return a.Topic == b.Topic && a.From.Equal(b.From) && a.Until.Equal(b.Until)
	}
	if !slices.EqualFunc(plan.Missing, missing, same) || len(plan.Risks) > 0 || plan.Repeated > 0 {
		f.Errorf("the plan has the risks %q, %d repeats, and misses %v; want it to miss only %v", plan.Risks, plan.Repeated, plan.Missing, missing)
	}
}

// Every partition of the counts is copied up to another record.
func TestAdoptUnevenCopies(t *testing.T) {
	for seed := range uint64(6) {
		inFailover(t, fmt.Sprint(seed), seed, func(f *failover) {
			f.lag(0.3, 1, append(f.Aggregations[:], f.Changelog)...)
			if seed%2 == 0 {
				f.to.Cfg.Stores = f.from.Cfg.Stores // the folder is kept, and is ahead of the copy
			}
			if seed%3 == 0 { // these need not be copied, but do no harm
				for _, topic := range []string{f.Positions, f.Repartition, f.Live} {
					f.copied[topic] = f.original[topic]
					f.lag(0.3, 1, topic)
				}
			}
			f.mirror()
			f.send(f.copied[f.Ingestion][0][len(f.copied[f.Ingestion][0])-1]) // a client sends a like again
			f.mustBeExact(f.adopt())
		})
	}
}

func TestAdoptSkews(t *testing.T) {
	inFailover(t, "the likes are older than the totals", 1, func(f *failover) {
		f.lag(0.3, 0.7, f.Ingestion)
		f.mirror()
		f.mustBeExact(f.adopt())
	})
	inFailover(t, "the changelog ends in the repetition of an aborted publication", 2, func(f *failover) {
		f.lag(0.8, 0.9, f.Changelog)
		for p, records := range f.copied[f.Changelog] {
			f.copied[f.Changelog][p] = append(records, records[len(records)-25:len(records)-15]...)
		}
		f.mirror()
		f.mustBeExact(f.adopt())
	})
	inFailover(t, "a backup of the changelog is restored beside the original likes", 3, func(f *failover) {
		f.lag(0.3, 0.5, f.Changelog)
		f.restoreBackup(f.Repartition)
		f.mustBeExact(f.adopt())
	})
	inFailover(t, "a backup of the changelog is restored beside the original sums and a folder", 13, func(f *failover) {
		f.lag(0.3, 0.5, f.Changelog)
		f.restoreBackup()
		f.to.Cfg.Stores = f.from.Cfg.Stores
		f.mustBeExact(f.adopt())
	})
	inFailover(t, "the likes since a backup have expired", 4, func(f *failover) {
		f.lag(0.3, 0.4, f.Changelog)
		f.restoreBackup(f.Repartition)
		var offsets kadm.Offsets
		offsets.AddOffset(f.Ingestion, 0, f.original[f.Ingestion][0][70].Offset, -1)
		_, err := kadm.NewClient(f.to.Client).DeleteRecords(f.Context(), offsets)
		f.check(err)
		f.mustRisk("may have expired")
	})
	inFailover(t, "the copy of the likes begins after an old changelog", 5, func(f *failover) {
		f.lag(0.3, 0.4, append(f.Aggregations[:], f.Changelog)...)
		f.copied[f.Ingestion][0] = f.copied[f.Ingestion][0][70:]
		f.mirror()
		time.Sleep(time.Hour)
		f.mustRisk("may have expired")
	})
	inFailover(t, "only the final counts have some likes", 6, func(f *failover) {
		f.lag(0.3, 0.5, f.Changelog, f.Ingestion)
		f.mirror()
		plan := f.adopt()
		lost := int64(20) // the new likes
		for _, total := range f.totals(f.original) {
			lost += total
		}
		for _, total := range f.totals(f.read(f.to, f.Changelog)) {
			lost -= total
		}
		if want := fmt.Sprintf("at least %d likes are in final counts", lost); len(plan.Risks) != 1 || !strings.HasPrefix(plan.Risks[0], want) {
			f.Errorf("the risks are %q, want %q", plan.Risks, want)
		}
	})
	inFailover(t, "aborted final counts were copied", 7, func(f *failover) {
		records := f.copied[f.Aggregations[1]][0]
		f.copied[f.Aggregations[1]][0] = slices.Concat(records[:9], records[4:])
		f.mirror()
		if _, plan, err := f.plan(); err != nil || plan.Repeated != 5 {
			f.Errorf("got %+v, %v; want 5 repeats", plan, err)
		}
	})
	inFailover(t, "a like is late", 8, func(f *failover) {
		f.mirror()
		f.send(&kgo.Record{Topic: f.Ingestion, Value: []byte("v1"), Timestamp: f.original[f.Ingestion][0][0].Timestamp})
		f.mustRisk("1 record is out of order in " + f.Ingestion)
	})
	inFailover(t, "the likes are restamped", 9, func(f *failover) {
		f.copied[f.Ingestion][0] = nil
		f.mirror()
		f.sendStamped()
		f.mustRisk("time of copying")
	})
	inFailover(t, "compaction has overtaken the mirror", 10, func(f *failover) {
		records := f.copied[f.Changelog][0]
		replaced := records[20+slices.IndexFunc(records[20:], func(r *kgo.Record) bool { return r.Key[0] == 'v' })].Key
		tail := slices.DeleteFunc(slices.Clone(records[20:]), func(r *kgo.Record) bool {
			return likes.CheckVideoID(r.Key) != nil || string(r.Key) == string(replaced)
		})
		f.copied[f.Changelog][0] = slices.Concat(records[:20], tail)
		f.mirror()
		f.mustRisk("compacted ahead of the copying")
	})
	inFailover(t, "a partition of the changelog is empty", 11, func(f *failover) {
		f.copied[f.Changelog][1] = nil
		f.mirror()
		if _, _, err := f.plan(); err == nil || !strings.Contains(err.Error(), "/1 has no checkpoint") {
			f.Errorf("got %v, want a refusal", err)
		}
	})
	inFailover(t, "the mirror still runs", 12, func(f *failover) {
		topics := []string{f.Changelog, f.Aggregations[0], f.Ingestion}
		f.lag(0.5, 0.5, f.Ingestion)
		f.lag(0.8, 0.8, topics[:2]...)
		f.mirror()
		for _, topic := range topics {
			fl, plan, err := f.plan()
			f.check(err)
			f.send(f.original[topic][0][len(f.copied[topic][0])])
			if err := fl.Force().Adopt(f.Context(), plan); err == nil || !strings.Contains(err.Error(), "still being copied to topic "+topic) {
				f.Errorf("got %v, want a refusal because of %s", err, topic)
			}
		}
		f.adopt()
		f.send(f.original[f.Changelog][0]...)
		f.mustRisk("was in use here")
	})
}

// restoreBackup loses the changelog of the first site and the given topics, and restores the copy of the changelog.
// The processor has an empty folder.
func (f *failover) restoreBackup(lost ...string) {
	same := *f.from.Fleet
	same.Cfg.Stores = new(fleettest.Disks)
	f.to, f.copied = &site{&same}, logs{f.Changelog: f.copied[f.Changelog]}
	_, err := kadm.NewClient(f.to.Client).DeleteTopics(f.Context(), append(lost, f.Changelog)...)
	f.check(err)
	f.mirror()
}

// sendStamped stores a like with the broker's time. kfake ignores message.timestamp.type, but obeys a batch.
func (f *failover) sendStamped() {
	record := kmsg.Record{Value: []byte("v1")}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	const logAppendTime = 8
	kafkatest.Poison{Codec: logAppendTime, Claimed: 1, Records: record.AppendTo(nil)}.Produce(f.T, f.to.Client, f.Ingestion, 0)
}
