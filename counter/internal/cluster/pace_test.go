package cluster

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// Each round leaves one record for COUNT, which sends one every two seconds, and stands still after the second.
func TestPacerFollowsCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topics := likes.DefaultTopics()
		cl := kafkatest.StartInMemory(t, kfake.SeedTopics(1, topics.Repartition)).Client(kgo.ProducerLinger(0))
		c := &Cluster{Topics: topics, Group: "g", Admin: kadm.NewClient(cl)}
		for sent := range 3 {
			time.AfterFunc(time.Duration(2*sent)*time.Second, func() {
				var offsets kadm.Offsets
				offsets.Add(kadm.Offset{Topic: topics.Repartition, At: 9, LeaderEpoch: -1, Metadata: fmt.Sprint("admin= sent=", sent)})
				if err := c.Admin.CommitAllOffsets(t.Context(), c.CountGroup(), offsets); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		p, start := Pacer{Cluster: c}, time.Now()
		var began []int
		for range 4 {
			err := p.Round(t.Context(), func() error {
				began = append(began, int(time.Since(start).Seconds()))
				kafkatest.Produce(t, cl, &kgo.Record{Topic: topics.Repartition})
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		if want := []int{0, 2, 4, 9}; !slices.Equal(began, want) {
			t.Errorf("the rounds began after %v seconds, want %v", began, want)
		}
	})
}
