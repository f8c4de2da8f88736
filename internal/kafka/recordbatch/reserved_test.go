package recordbatch

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/iotest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
)

func batchWith(attributes uint16) []byte {
	b := kmsg.RecordBatch{Length: HeaderBytes - lengthEnd, Magic: 2, Attributes: int16(attributes)}
	raw := b.AppendTo(nil)
	Seal(raw)
	return raw
}

// response returns a response to a fetch, with its size and its correlation id.
func response(version int16, id uint32, batches ...[]byte) []byte {
	resp := kmsg.FetchResponse{Version: version, Topics: []kmsg.FetchResponseTopic{{
		Partitions: []kmsg.FetchResponseTopicPartition{{RecordBatches: slices.Concat(batches...)}},
	}}}
	body := binary.BigEndian.AppendUint32(nil, id)
	if resp.IsFlexible() {
		body = append(body, 0) // no tags
	}
	body = resp.AppendTo(body)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// recorded is a connection that returns recorded responses.
type recorded struct {
	net.Conn
	responses io.Reader
}

func (r recorded) Read(b []byte) (int, error)  { return r.responses.Read(b) }
func (r recorded) Write(b []byte) (int, error) { return len(b), nil }

// A markingConn changes a batch only if the batch is in a response to a fetch, is intact, has reserved
// attributes, and is not a control batch. The sizes of the reads do not matter.
func TestConnectionMarksReservedBatches(t *testing.T) {
	damaged := batchWith(0x0100)
	damaged[HeaderBytes-1]++
	kept := slices.Concat(batchWith(0), batchWith(0x005c), batchWith(0x0130), damaged)
	for _, version := range []int16{11, 17} {
		other := response(version, 1, batchWith(0x0080))
		sent := slices.Concat(other, response(version, 2, kept, batchWith(0x0080), batchWith(0x8001), kept[:30]))
		want := slices.Concat(other, response(version, 2, kept, batchWith(0x0087), batchWith(0x8007), kept[:30]))
		for _, reads := range []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.DataErrReader} {
			c := &markingConn{Conn: recorded{responses: iotest.HalfReader(bytes.NewReader(sent))}}
			var format kmsg.RequestFormatter
			for i, req := range []kmsg.Request{kmsg.NewPtrMetadataRequest(), &kmsg.FetchRequest{Version: version}} {
				if _, err := c.Write(format.AppendRequest(nil, req, int32(i+1))); err != nil {
					t.Fatal(err)
				}
			}
			if got, err := io.ReadAll(reads(c)); err != nil || !bytes.Equal(got, want) {
				t.Errorf("version %d: got %x, %v; want %x", version, got, err, want)
			}
		}
	}
}

// A client with the options from StopAtReserved still reads over TLS.
func TestStopAtReservedKeepsTLS(t *testing.T) {
	certified := httptest.NewTLSServer(nil) // only its certificate is used
	defer certified.Close()
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, "likes"), kfake.TLS(certified.TLS))
	client := func(more ...kgo.Opt) *kgo.Client {
		trust := kgo.DialTLSConfig(certified.Client().Transport.(*http.Transport).TLSClientConfig)
		return cluster.Client(append([]kgo.Opt{trust}, more...)...)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	writer := client()
	defer writer.Close()
	if err := writer.ProduceSync(ctx, &kgo.Record{Topic: "likes", Value: []byte("cat")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	reader := client(append([]kgo.Opt{kgo.ConsumeTopics("likes")}, StopAtReserved(writer)...)...)
	defer reader.Close()
	if got := reader.PollFetches(ctx); got.NumRecords() != 1 {
		t.Errorf("%d records, error %v; want 1", got.NumRecords(), got.Err())
	}
}
