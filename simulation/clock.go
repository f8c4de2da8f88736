package simulation

import (
	"encoding/binary"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// skewed simulates a broker whose clock is wrong. All goroutines share one fake
// time, so the broker cannot write a different time into records. Instead, the clock's error
// is added to a record's timestamp when a client reads the record.
type skewed struct{ ahead time.Duration }

// appendTime is the timestamp type of a record whose time the broker has set.
const appendTime = 1

// OnFetchRecordBuffered implements [kgo.HookFetchRecordBuffered].
func (s skewed) OnFetchRecordBuffered(r *kgo.Record) {
	if r.Attrs.TimestampType() == appendTime {
		r.Timestamp = r.Timestamp.Add(s.ahead)
	}
}

// clockOptions returns the options that make a client see timestamps as the broker's wrong clock would set them.
func (p *plan) clockOptions() []kgo.Opt {
	if p.skew == 0 {
		return nil
	}
	return []kgo.Opt{kgo.WithHooks(skewed{p.skew})}
}

// brokerNow returns the time on the broker's clock.
func (w *world) brokerNow() time.Time { return time.Now().Add(w.plan.skew) }

// stampRecords makes the broker put its time into all records. kfake sets the time only if
// the producer asks for that, and even then kfake does not correct the checksum. So stampRecords
// puts the time and a new checksum into the request before kfake handles it.
func (w *world) stampRecords() {
	const crcAt, crcFrom, attributesAt, firstAt, lastAt, setByBroker = 17, 21, 22, 27, 35, 0x08
	w.cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		now := uint64(time.Now().UnixMilli())
		for _, t := range r.(*kmsg.ProduceRequest).Topics {
			for _, p := range t.Partitions {
				if len(p.Records) < lastAt+8 {
					continue // too short: kfake refuses it
				}
				p.Records[attributesAt] |= setByBroker
				binary.BigEndian.PutUint64(p.Records[firstAt:], now)
				binary.BigEndian.PutUint64(p.Records[lastAt:], now)
				binary.BigEndian.PutUint32(p.Records[crcAt:], crc32.Checksum(p.Records[crcFrom:], crc32.MakeTable(crc32.Castagnoli)))
			}
		}
		return nil, nil, false
	})
}
