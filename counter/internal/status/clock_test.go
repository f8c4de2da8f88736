package status

import (
	"encoding/binary"
	"hash/crc32"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/testing/kafkatest"
)

// A position that is written during the look, or by processors that are ready, shows that the brokers' clock is behind.
func TestCompareClocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := healthy()
		topic := s.cfg.Topics.Positions
		kafka := kafkatest.StartInMemory(t)
		if err := kafka.CreateTopic(topic, 1, nil); err != nil {
			t.Fatal(err)
		}
		kafka.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
			kafka.KeepControl()
			batch := r.(*kmsg.ProduceRequest).Topics[0].Partitions[0].Records
			batch[22] |= 0x08 // kfake stamps only batches that already have the flag LogAppendTime
			binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))
			return nil, nil, false
		})
		s.cfg.Brokers, s.cfg.Kafka = kafka.ListenAddrs(), kafka.ClientOptions(kgo.DisableFetchCRCValidation())
		c, err := cluster.Open(*s.cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		f := observer{c}
		write := func() {
			if err := f.Client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil {
				t.Error(err)
			}
		}
		write()
		s.end[topic] = map[int32]kadm.ListedOffset{0: {Offset: 1}}
		s.At, s.FinalUntil = time.Now().Add(10*time.Minute), time.Now() // this machine's clock is ahead
		if f.compareClocks(t.Context(), s); s.skew != 0 {
			t.Errorf("without a new position, the skew is %v, want 0", s.skew)
		}
		s.positionAt = time.Now()
		for _, ready := range []Ready{NotReady, IsReady} {
			for i := range s.Processors {
				s.Processors[i].Ready = ready
			}
			if f.compareClocks(t.Context(), s); (s.overdue() == 0) != (ready == IsReady) {
				t.Errorf("with idle processors whose readiness is %q, windows are %v overdue", ready, s.overdue())
			}
		}
		s.skew, s.positionAt = 0, s.At.Add(-75*time.Second)
		if f.compareClocks(t.Context(), s); s.skew != 0 {
			t.Errorf("with processors that may just have got stuck, the skew is %v, want 0", s.skew)
		}
		time.AfterFunc(time.Second, write)
		if f.compareClocks(t.Context(), s); s.skew.Round(time.Minute) != -10*time.Minute || s.overdue() != 0 {
			t.Errorf("the skew is %v, and windows are %v overdue; want -10m and 0", s.skew, s.overdue())
		}
	})
}

// Windows that are final in the future are one problem, which blocks nothing. Clocks that differ a little are not it.
func TestFinalInTheFuture(t *testing.T) {
	end := date(now.Add(2 * time.Hour))
	for name, tc := range map[string]struct {
		final, skew time.Duration
		want        string
	}{
		"a window has just closed":                  {final: -5 * time.Second},
		"this machine's clock is a little behind":   {final: 3 * time.Second, skew: 4 * time.Second},
		"a window closes during a slow look":        {final: lookWithin},
		"this machine's clock is 30s behind":        {final: 25 * time.Second, skew: 30 * time.Second, want: "30s ahead"},
		"a clock was set right":                     {final: 2 * time.Hour, want: end},
		"idle tasks have written no position since": {final: 2 * time.Hour, skew: 2 * time.Hour, want: end},
	} {
		s := healthy()
		s.skew, s.published = tc.skew, map[int32]time.Time{0: now.Add(tc.final), 1: now.Add(tc.final)}
		s.build()
		got := s.diagnose()
		if len(got) != min(len(tc.want), 1) || len(s.Blocking) > 0 {
			t.Errorf("%s: got %+v, of which %d block; want %q", name, got, len(s.Blocking), tc.want)
		} else if len(got) > 0 && !strings.Contains(got[0].What, tc.want) {
			t.Errorf("%s: got %+v, want %q", name, got, tc.want)
		}
	}
}
