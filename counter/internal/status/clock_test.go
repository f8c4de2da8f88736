package status

import (
	"encoding/binary"
	"hash/crc32"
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
