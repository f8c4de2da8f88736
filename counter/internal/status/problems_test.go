package status

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/transactions"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/joindata"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/likes"
)

var now = time.Date(2026, 12, 17, 3, 0, 0, 0, time.UTC)

// healthy returns a [sight] value for a fleet without problems. The fleet has two processors, and two
// partitions in each stage.
func healthy() *sight {
	topics := likes.DefaultTopics()
	s := &sight{
		Status: &Status{At: now, Topics: 2, Processors: []Processor{
			{Name: "a:9100", Partition: []int32{0}, Count: []int32{1}, Ready: IsReady},
			{Name: "b:9100", Partition: []int32{1}, Count: []int32{0}, Ready: IsReady},
		}},
		cfg:     &cluster.Config{Topics: topics, Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second, TransactionTimeout: 10 * time.Second},
		details: kadm.TopicDetails{}, start: kadm.ListedOffsets{}, end: kadm.ListedOffsets{}, stable: kadm.ListedOffsets{},
		watermarks: map[int32]time.Time{0: now.Add(-7 * time.Second), 1: now.Add(-7 * time.Second)},
		published:  map[int32]time.Time{0: now.Add(-time.Minute), 1: now.Add(-time.Minute)},
		stages: []stage{
			{name: StagePartition, topic: topics.Ingestion, group: "g", state: "Stable", committed: offsetmeta.Partitions{}},
			{name: StageCount, topic: topics.Repartition, group: "g-count", state: "Stable", committed: offsetmeta.Partitions{}},
		},
	}
	for _, stage := range s.stages {
		detail := kadm.TopicDetail{Topic: stage.topic, Partitions: kadm.PartitionDetails{}}
		s.start[stage.topic], s.end[stage.topic], s.stable[stage.topic] = map[int32]kadm.ListedOffset{}, map[int32]kadm.ListedOffset{}, map[int32]kadm.ListedOffset{}
		for p := range int32(2) {
			detail.Partitions[p] = kadm.PartitionDetail{Partition: p, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}}
			s.start[stage.topic][p] = kadm.ListedOffset{Offset: 100}
			s.end[stage.topic][p] = kadm.ListedOffset{Offset: 200}
			s.stable[stage.topic][p] = kadm.ListedOffset{Offset: 200}
			stage.committed[p] = offsetmeta.Committed{At: 200}
		}
		s.details[stage.topic] = detail
	}
	return s
}

// Each problem is listed with its remedy, and one cause is one problem. A healthy
// fleet has no problems.
func TestProblems(t *testing.T) {
	ingestion := likes.DefaultTopics().Ingestion
	commit := func(s *sight, at int64) { s.stages[0].committed[1] = offsetmeta.Committed{At: at} }
	late := func(s *sight) { s.published[1] = now.Add(-10 * time.Minute) }
	for name, tc := range map[string]struct {
		fault func(*sight)
		want  []string // each entry has the form "problem → remedy"
	}{
		"none": {func(*sight) {}, nil},
		"a window is delayed no longer than a takeover may take": {func(s *sight) { s.published[1] = now.Add(-80 * time.Second) }, nil},
		"the processors use longer panes than the command does":  {func(s *sight) { s.pane = 10 * time.Minute; s.published[1] = now.Add(-10 * time.Minute) }, nil},
		"no processor": {func(s *sight) { s.Processors = nil; late(s) }, []string{
			"no processor is running → start processors"}},
		"a resize that was interrupted": {func(s *sight) { s.resizing, s.Processors = true, nil }, []string{
			"counter resize is moving the counts → wait until it has finished; if it was interrupted, run it again"}},
		"a broker and its group do not answer": {func(s *sight) {
			s.missed, s.partial = reach.Brokers{{ID: 2, Addr: "two:9092"}}, true
			s.stages[1] = stage{name: StageCount, topic: s.stages[1].topic, unknown: s.failed("group g-count", errors.New("no answer"))}
			s.Processors[0].Count, s.Processors[1].Count = nil, nil
			late(s)
		}, []string{"this machine cannot reach broker 2 at two:9092, so this status lacks group g-count → if the broker runs"}},
		"a processor misses a broker": {func(s *sight) {
			s.Processors[0].Ready = NotReady
			s.Processors[0].Reasons = []string{"count: joining the group", "kafka: " + joindata.CannotReach + "broker 2 at two:9092: " + reach.Remedy}
		}, []string{"processor a:9100 cannot reach broker 2 at two:9092 → if the broker runs"}},
		"a cut link hides no full disk": {func(s *sight) {
			s.Processors[0].Ready = NotReady
			s.Processors[0].Reasons = []string{"disk: full", "kafka: " + joindata.CannotReach + "broker 2 at two:9092: " + reach.Remedy}
		}, []string{"processor a:9100 cannot reach broker 2 → if the broker runs", "a:9100 is not ready: disk: full → read the log"}},
		"a processor behind NAT misses a broker": {func(s *sight) {
			s.listed = kadm.BrokerDetails{{NodeID: 2, Host: "two", Port: 9092}}
			s.Processors[0].Ready, s.Processors[0].stated.Missed = Unknown, []int32{2, 3} // the cluster has given up broker 3
			s.Processors[1].stated.Missed = []int32{2}                                    // its /readyz knows better
		}, []string{"processor a:9100 cannot reach broker 2 at two:9092, or could not → if the broker runs"}},
		"a partition without a processor": {func(s *sight) { s.Processors[1].Count = nil }, []string{
			"no processor works on partition 0 of video_clicks_partitioned → wait ten seconds"}},
		"a rebalance":    {func(s *sight) { s.stages[1].state = "PreparingRebalance" }, []string{"dividing the partitions → wait some seconds"}},
		"a dead process": {func(s *sight) { s.Processors[0].Ready = Gone }, []string{"processor a:9100 has ended → start it again"}},
		"not ready": {func(s *sight) { s.Processors[0].Reasons = []string{"disk: full: free space"} }, []string{
			"a:9100 is not ready: disk: full: free space → read the log"}},
		"another program's transaction": {func(s *sight) {
			s.Transactions = []transactions.Transaction{{ID: "x", Since: now.Add(-time.Minute), Timeout: time.Hour, Partitions: []transactions.Partition{{Topic: ingestion, Partition: 1}}}}
		}, []string{"producer x: a transaction has been open for 1m0s → wait for it"}},
		"a processor's transaction": {func(s *sight) {
			s.Transactions = []transactions.Transaction{{ID: "x", Since: now.Add(-9 * time.Second)}}
		}, nil},
		"a transaction that Kafka is about to abort": {func(s *sight) {
			s.Transactions = []transactions.Transaction{{ID: "x", Since: now.Add(-21 * time.Second)}}
		}, nil},
		"a stopped broker": {func(s *sight) {
			for _, topic := range s.details {
				for p := range topic.Partitions {
					topic.Partitions[p] = kadm.PartitionDetail{Partition: p, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}
				}
			}
		}, []string{"broker 2 is down or behind: copies are missing for 4 → start the brokers"}},
		"a stopped broker with the only copies": {func(s *sight) {
			for _, topic := range s.details {
				topic.Partitions[1] = kadm.PartitionDetail{Partition: 1, Leader: -1, Replicas: []int32{2}, ISR: []int32{2}}
			}
			s.Processors[0].Reasons = []string{"count: no leader", "partition: no leader"}
			late(s)
		}, []string{"broker 2 is down → start the brokers"}},
		"the brokers' clock is behind": {func(s *sight) {
			s.skew, s.Transactions = -10*time.Minute, []transactions.Transaction{{ID: "x", Since: now.Add(-10 * time.Minute)}}
			late(s)
		}, []string{"clock is 10m0s behind → synchronize"}},
		"the brokers' clock is ahead": {func(s *sight) { s.skew = 10 * time.Second }, []string{"clock is 10s ahead → synchronize"}},
		"likes wait, and nothing was ever published": {func(s *sight) { s.published, s.firstLike = nil, now.Add(-10*time.Minute) }, []string{
			"8m53s overdue: no count is final yet → read the logs"}},
		"no topics": {func(s *sight) {
			s.Topics = 0
			for name := range s.details {
				s.details[name] = kadm.TopicDetail{Topic: name, Err: kerr.UnknownTopicOrPartition}
			}
		}, []string{"there are no topics → start a processor"}},
		"a missing topic": {func(s *sight) { s.details["x"] = kadm.TopicDetail{Topic: "x", Err: kerr.UnknownTopicOrPartition} }, []string{
			"missing topics: x → start or restart a processor"}},
		"no leader": {func(s *sight) { s.details[ingestion].Partitions[1] = kadm.PartitionDetail{Partition: 1, Leader: -1} }, []string{
			"no leader for video_clicks_ingestion/1 → start the brokers"}},
		"a replica is out of sync": {func(s *sight) {
			s.details[ingestion].Partitions[1] = kadm.PartitionDetail{Partition: 1, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}
		}, []string{"broker 2 is down or behind → start the brokers"}},
		"records were deleted before they were read":     {func(s *sight) { commit(s, 90) }, []string{"10 records were deleted before they were counted → keep Kafka"}},
		"a committed offset is past the partition's end": {func(s *sight) { commit(s, 300) }, []string{"ends at offset 200, but was read up to 300 → read the log"}},
		"late windows without another problem":           {late, []string{"windows are 8m53s overdue → read the logs"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := healthy()
			tc.fault(s)
			s.build()
			got := s.diagnose()
			if len(got) != len(tc.want) {
				t.Fatalf("got %+v, want %q", got, tc.want)
			}
			for i, want := range tc.want {
				what, remedy, _ := strings.Cut(want, " → ")
				if !strings.Contains(got[i].What, what) || !strings.HasPrefix(got[i].Remedy, remedy) {
					t.Errorf("got %+v, want %q", got[i], want)
				}
			}
		})
	}
}

// A processor that is not ready blocks counting only once windows are overdue.
func TestBlocking(t *testing.T) {
	for behind, want := range map[time.Duration]int{time.Minute: 0, time.Hour: 1} {
		s := healthy()
		s.Processors[0].Reasons, s.published[1] = []string{"disk: full", "count: waits"}, now.Add(-behind)
		s.build()
		if got := s.diagnose(); len(got) != 1 || len(s.Blocking) != want {
			t.Errorf("%v behind: problems %+v, of which %d block; want one, and %d", behind, got, len(s.Blocking), want)
		}
	}
}

// Intents that wait are a problem of their own only if nothing else explains it, and never block other likes.
func TestWaitingIntents(t *testing.T) {
	for name, tc := range map[string]struct {
		waited time.Duration
		reason string
		want   string
	}{
		"during a takeover": {waited: 10 * time.Second},
		"for long":          {waited: time.Minute, want: "viewers' likes in in/0 have waited since"},
		"for a known cause": {waited: time.Minute, reason: "viewer: disk full", want: "a:9100 is not ready: viewer: disk full"},
	} {
		s := healthy()
		one := kadm.TopicDetail{Partitions: kadm.PartitionDetails{0: {}}}
		s.viewers = &viewerSight{
			Topics: &viewers.Topics{Config: pairs.Config{Intents: "in"}, Intents: one, Pairs: one},
			tasks:  []viewerTask{{oldest: now.Add(-tc.waited)}},
		}
		s.stages = append(s.stages, stage{name: StageViewer, state: "Stable", members: 1})
		if tc.reason != "" {
			s.Processors[0].Reasons = []string{tc.reason}
		}
		s.build()
		got := s.diagnose()
		if len(got) != min(len(tc.want), 1) || len(got) > 0 && !strings.Contains(got[0].What, tc.want) || len(s.Blocking) > 0 {
			t.Errorf("%s: got %+v, of which %d block; want %q", name, got, len(s.Blocking), tc.want)
		}
	}
}
