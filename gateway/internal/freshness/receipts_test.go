package freshness

import (
	"testing"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
)

// An intent counts only once every stage has passed what the stage before it wrote, however long one of them stands.
func TestReceiptsWaitForEveryStage(t *testing.T) {
	at := func(n int64) kclient.Offsets { return kclient.Offsets{{}: n} }
	for stuck := range 3 {
		var r receipts
		has := func(offset int64, topic string) bool {
			return r.counted.has(kclient.Partition{}, pairs.Receipt{Offset: offset, Topic: topic})
		}
		// The ends of this sample were taken before VIEWER's commit, and its offset after it.
		s := sample{intentsID: "0a0b0c0d0e", applied: at(8), ingestion: at(1), partitioned: at(1),
			repartition: at(1), counted: at(9), sent: at(1), results: at(1), read: at(1)}
		r.add(s)
		ends, done := []*kclient.Offsets{&s.ingestion, &s.repartition, &s.results}, []*kclient.Offsets{&s.partitioned, &s.sent, &s.read}
		for stage := range ends {
			*ends[stage] = at(2)
			for i := int64(0); stage == stuck && i < 3*maxConvoys; i++ {
				s.applied = at(8 + i)
				r.add(s)
			}
			if has(7, "") || len(r.convoys) > maxConvoys {
				t.Fatalf("stage %d has not passed the like, but got %+v", stage, r)
			}
			*done[stage] = at(2)
			r.add(s)
		}
		if !has(7, "") || !has(7, "0a0b0c0d") || has(7, "0a0b0c0e") {
			t.Errorf("got %+v, want offset 7 of its own topic alone", r.counted)
		}
		for range 4 {
			r.add(s)
		}
		if last := s.applied[kclient.Partition{}] - 1; !has(last, "") || has(last+1, "") || len(r.convoys) > 0 {
			t.Errorf("got %+v, want all intents up to offset %d, and no convoy", r, last)
		}
	}
}

func TestLostReceiptIsNotCounted(t *testing.T) {
	var r receipts
	at, lost := kclient.Offsets{{}: 9}, offsetmeta.Losses{{Cause: offsetmeta.Expired, First: 3, Next: 5}}
	for range 4 {
		r.add(sample{intentsID: "0a", applied: at, ingestion: at, partitioned: at, repartition: at, sent: at,
			results: at, read: at, appliedNotes: offsetNotes{{}: {Losses: lost}}})
	}
	for offset, want := range map[int64]bool{2: true, 3: false, 4: false, 5: true} {
		if got := r.counted.has(kclient.Partition{}, pairs.Receipt{Offset: offset}); got != want {
			t.Errorf("offset %d is counted: %t", offset, got)
		}
	}
}
