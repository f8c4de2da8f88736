//go:build unix

package chaos_test

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

var administratorsActs = []act{
	{"dead-letters-made-anew", deadLettersMadeAnew},
	{"ingestion-made-anew", ingestionMadeAnew},
	{"running-counts-made-anew", runningCountsMadeAnew},
	{"running-counts-in-one-partition", runningCountsInOnePartition},
	{"final-counts-deleted", finalCountsDeleted},
	{"finite-retention", finiteRetention},
	{"count-anew", countAnew},
	{"small-limits", smallLimits},
	{"quota", quota},
	{"group-deleted", groupDeleted},
	{"records-deleted", recordsDeleted},
	{"partitions-added", partitionsAdded},
}

func deadLettersMadeAnew(t *tenant) {
	t.createTopic(t.topics.Dead, t.deleteTopic(t.topics.Dead))
	t.incomplete = t.incomplete || t.dead > 0 // an audit would report the deleted dead letters as missing
	t.dead = 0
	t.produce(t.topics.Ingestion, &kgo.Record{})
	t.awaitDead(1)
}

// ingestionMadeAnew deletes the ingestion topic and creates it again. The committed positions then still hold
// offsets of the old topic. At first the new topic has fewer records than the old one had. Later
// it has more.
func ingestionMadeAnew(t *tenant) {
	t.count(100)
	t.createTopic(t.topics.Ingestion, t.deleteTopic(t.topics.Ingestion))
	t.count(12)
	t.count(200)
	t.restart()
}

// runningCountsMadeAnew replaces the topic that has the totals of all videos.
func runningCountsMadeAnew(t *tenant) {
	t.createTopic(t.topics.Live, t.deleteTopic(t.topics.Live))
	t.count(10)
	t.awaitAllRunning()
}

// awaitAllRunning waits until there are running counts of all videos.
func (t *tenant) awaitAllRunning() {
	t.Helper()
	eventually(t.T, patience, "the running counts of all videos are there", func() bool {
		t.checkRunning()
		return maps.Equal(t.runningSince(nil), t.likedVideos())
	})
}

// runningCountsInOnePartition replaces the topic of the running counts by one with
// too few partitions.
func runningCountsInOnePartition(t *tenant) {
	t.stop()
	p := t.deleteTopic(t.topics.Live)
	p.partitions = 1
	t.createTopic(t.topics.Live, p)
	t.processor.start()
	t.obey(t.awaitRefusal(t.topics.Live, "1 partition"))
	t.startAgain()
	t.awaitAllRunning()
}

// finalCountsDeleted deletes a topic of final counts. The processor must log the deletion, and
// create the topic again.
func finalCountsDeleted(t *tenant) {
	began, topic := time.Now(), t.topics.Finals[1]
	t.deleteTopic(topic)
	t.awaitLine(began, "topics were deleted while in use", topic)
	t.awaitReady()
	t.count(10)
	last := t.likes[len(t.likes)-1].video
	eventually(t.T, patience, "the new topic has the last like's final count", func() bool {
		return slices.ContainsFunc(t.read(topic), func(r *kgo.Record) bool { return string(r.Key) == last })
	})
}

// finiteRetention gives the repartition topic a very short retention. Kafka could then delete sums of
// likes before their counts are published, so the processor must refuse to start.
func finiteRetention(t *tenant) {
	began := time.Now()
	t.alter(t.topics.Repartition, "retention.ms", "40000")
	t.awaitLine(began, t.topics.Repartition, "retention.ms")
	if status, out, errOut := t.counter("settings", "--check"); status != finding || !strings.Contains(out, "retention.ms") {
		t.Errorf("counter settings --check: status %d, want %d and a mention of retention.ms\n%s%s",
			status, finding, out, errOut)
	}
	t.stop()
	t.processor.start()
	t.obey(t.awaitRefusal(t.topics.Repartition, "retention.ms=-1"))
	t.startAgain()
}

// countAnew deletes the positions topic, the repartition topic and the changelog, but keeps the store.
func countAnew(t *tenant) {
	t.like(40) // these likes are not in any final count yet
	t.stop()
	for _, topic := range []string{t.topics.Positions, t.topics.Repartition, t.topics.Changelog} {
		t.deleteTopic(topic)
	}
	t.processor.start()
}

// smallLimits sets max.message.bytes below the size of the record batches that a busy processor writes.
func smallLimits(t *tenant) {
	all := []string{t.topics.Repartition, t.topics.Changelog, t.topics.Finals[0]}
	for _, topic := range all {
		t.alter(topic, "max.message.bytes", "20000")
	}
	t.count(6000)
	for _, topic := range all {
		t.alter(topic, "max.message.bytes", "")
	}
}

// quota sets a quota that is too small for what a processor has to write.
func quota(t *tenant) {
	began := time.Now()
	id := "distributed-counter-" + t.processor.member() + "-count"
	limit := kadm.AlterClientQuotaEntry{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &id}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 2000}},
	}
	set := func() {
		altered, err := t.admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{limit})
		if err == nil {
			err = altered[0].Err
		}
		if err != nil {
			t.Fatalf("set the quota of %s: %v", id, err)
		}
	}
	set()
	t.like(3000)
	t.awaitHoldUp(began, "throttled", "quota")
	limit.Ops[0].Remove = true
	set()
	t.awaitCounts()
}

// groupDeleted deletes PARTITION's consumer group. This must do no harm, since no count depends on the group's offsets.
func groupDeleted(t *tenant) {
	t.like(20)
	t.stop()
	t.deleteGroup()
	t.processor.start()
}

// recordsDeleted deletes records that have been counted.
func recordsDeleted(t *tenant) {
	ends, err := t.admin.ListEndOffsets(t.Context(), t.topics.Ingestion)
	if err != nil {
		t.Fatal(err)
	}
	t.stop()
	if _, err := t.admin.DeleteRecords(t.Context(), ends.Offsets()); err != nil {
		t.Fatal(err)
	}
	t.like(20)
	t.processor.start()
}

func partitionsAdded(t *tenant) {
	t.partitions++
	grown, err := t.admin.UpdatePartitions(t.Context(), t.partitions, t.topics.Ingestion)
	if err == nil {
		err = grown.Error()
	}
	if err != nil {
		t.Fatal(err)
	}
	eventually(t.T, patience, "the ingestion topic has the new partition",
		func() bool { return len(t.partitionsOf(t.topics.Ingestion)) == t.partitions })
	t.count(10)
}
