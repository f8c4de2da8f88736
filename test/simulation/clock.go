package simulation

import (
	"encoding/binary"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
)

// skewed simulates a broker whose clock is wrong. All goroutines share one fake
// time, so the broker cannot write a different time into records. Instead, the clock's error
// is added to a record's timestamp when a client reads the record.
type skewed struct{ ahead time.Duration }

// appendTime is the timestamp type of a record whose time the broker has set.
const appendTime = 1

// These are offsets in the header of a record batch, and the attribute for appendTime.
const attributesAt, firstTimeAt, lastTimeAt, setByBroker = 22, 27, 35, 0x08

// OnFetchRecordBuffered implements [kgo.HookFetchRecordBuffered].
func (s skewed) OnFetchRecordBuffered(r *kgo.Record) {
	if r.Attrs.TimestampType() == appendTime {
		r.Timestamp = r.Timestamp.Add(s.ahead)
	}
}

// shift adds the error to the record batches in a response, which it knows by their checksums. A hook would miss the
// batches that a processor fetches with requests of its own.
func (s skewed) shift(response []byte) {
	for ; s.ahead != 0 && len(response) > 0; response = response[1:] {
		batch, _ := recordbatch.Cut(response)
		if batch == nil || batch[attributesAt]&setByBroker == 0 || !recordbatch.Intact(batch) {
			continue
		}
		for _, at := range [][]byte{batch[firstTimeAt:], batch[lastTimeAt:]} {
			binary.BigEndian.PutUint64(at, binary.BigEndian.Uint64(at)+uint64(s.ahead.Milliseconds()))
		}
		recordbatch.Seal(batch)
		response = response[len(batch)-1:]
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
	w.cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		now := uint64(time.Now().UnixMilli())
		for _, t := range r.(*kmsg.ProduceRequest).Topics {
			for _, p := range t.Partitions {
				if len(p.Records) < lastTimeAt+8 {
					continue // too short: kfake refuses it
				}
				p.Records[attributesAt] |= setByBroker
				binary.BigEndian.PutUint64(p.Records[firstTimeAt:], now)
				binary.BigEndian.PutUint64(p.Records[lastTimeAt:], now)
				recordbatch.Seal(p.Records)
			}
		}
		return nil, nil, false
	})
}
