package main

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// starvedConn breaks at each fetch while its processor starves. That processor stays in its groups, but reads nothing.
type starvedConn struct {
	net.Conn
	starves *atomic.Bool
}

func (c starvedConn) Write(request []byte) (int, error) {
	if c.starves.Load() && kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.Fetch {
		time.Sleep(time.Second)
		c.Close()
	}
	return c.Conn.Write(request)
}

// stampByBroker gives the batches of some topics the broker's time, since kfake ignores message.timestamp.type.
func (s *site) stampByBroker(topics ...string) {
	const checksum, attributes, firstTime, lastTime = 17, 21, 27, 35 // places in a batch
	const logAppendTime = 0x08
	s.Kafka.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		for _, t := range r.(*kmsg.ProduceRequest).Topics {
			if !slices.Contains(topics, s.Kafka.TopicIDInfo(t.TopicID).Topic) {
				continue
			}
			for _, p := range t.Partitions {
				batch, now := p.Records, uint64(time.Now().UnixMilli())
				batch[attributes+1] |= logAppendTime
				binary.BigEndian.PutUint64(batch[firstTime:], now)
				binary.BigEndian.PutUint64(batch[lastTime:], now)
				binary.BigEndian.PutUint32(batch[checksum:], crc32.Checksum(batch[attributes:], crc32.MakeTable(crc32.Castagnoli)))
			}
		}
		return nil, nil, false
	})
}

// These processors do not answer /readyz, so the status has only Kafka to go by.
func TestStopTheProcessorThatLags(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		s.stop()
		s.stampByBroker(s.topics.Ingestion, s.topics.Positions)
		var starves [2]atomic.Bool
		for i := range starves {
			cfg := s.processor()
			cfg.Member = []string{"first", "second"}[i]
			cfg.Client = append(cfg.Client, kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
				conn, err := s.dial(ctx, network, addr)
				if err != nil {
					return nil, err
				}
				return starvedConn{conn, &starves[i]}, nil
			}))
			s.launch(cfg)
		}
		statusAfterLikes := func() string {
			for range 8 {
				for _, p := range s.Kafka.PartitionInfos(s.topics.Ingestion) {
					s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Partition: p.Partition, Value: []byte("cat")})
					s.sent++
				}
				time.Sleep(5 * time.Second)
			}
			_, printed := s.execute("status")
			return printed
		}
		const remedy = "stop that processor"
		if printed := statusAfterLikes(); strings.Contains(printed, remedy) {
			s.Errorf("while all is well: %s", printed)
		}
		starves[0].Store(true)
		starves[1].Store(true)
		if printed := statusAfterLikes(); strings.Contains(printed, remedy) {
			s.Errorf("while all lag: %s", printed)
		}
		starves[0].Store(false)
		if printed := statusAfterLikes(); !strings.Contains(printed, "second lags") || !strings.Contains(printed, remedy) {
			s.Errorf("while the second processor lags: %s", printed)
		}
		s.running[1]()
		s.recount()
		s.works("status")
	})
}
