package pipeline_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"net"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// record encodes a record that has only a value.
func record(offset int, value string) []byte {
	body := binary.AppendVarint([]byte{0, 0}, int64(offset))
	body = append(body, 1) // no key
	body = append(binary.AppendVarint(body, int64(len(value))), value...)
	body = append(body, 0) // no headers
	return append(binary.AppendVarint(nil, int64(len(body))), body...)
}

func gzipped(b []byte) []byte {
	var buf bytes.Buffer
	w := gzip.NewWriter(&buf)
	_, _ = w.Write(b)
	_ = w.Close()
	return buf.Bytes()
}

// flippingConn changes a byte of one record, as a faulty disk would.
type flippingConn struct{ net.Conn }

func (c flippingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	copy(b, bytes.ReplaceAll(b[:n], []byte("damaged"), []byte("damagEd")))
	return n, err
}

// A batch that no client can read must not hold up the records behind it: it
// becomes a dead letter.
func TestUnreadableBatchesHoldNothingUp(t *testing.T) {
	race.SkipSlow(t)
	const gzipCodec = 1
	for _, tc := range []struct {
		name   string
		poison pipelinetest.Poison
		reason string
	}{
		{"claims to decompress to 2 GiB",
			pipelinetest.Bomb, "more than 16 MiB once decompressed"},
		{"decompresses to 20 MiB",
			pipelinetest.Poison{Codec: gzipCodec, Claimed: 1, Records: gzipped(record(0, strings.Repeat("\x00", 20<<20)))},
			"more than 16 MiB once decompressed"},
		{"marked as gzip, but not compressed", pipelinetest.NoGzip, "decompress"},
		{"reserved attribute bit 7",
			pipelinetest.Poison{Codec: 0x0080, Claimed: 2, Records: append(record(0, "cat"), record(1, "cat")...)}, "unknown attributes"},
		{"reserved attribute bit 14 in a compressed batch",
			pipelinetest.Poison{Codec: 0x4000 | gzipCodec, Claimed: 1, Records: gzipped(record(0, "cat"))}, "unknown attributes"},
		{"damaged on disk", pipelinetest.Poison{Claimed: 2, Records: append(record(0, "damaged"), record(1, "cat")...)}, "crc"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
				cfg.Client = []kgo.Opt{kgo.Dialer(func(ctx context.Context, proto, addr string) (net.Conn, error) {
					conn, err := kafka.Net.DialContext(ctx, proto, addr)
					return flippingConn{conn}, err
				})}
				stop := pipelinetest.Start(t, cfg)
				time.Sleep(10 * time.Second)
				cl := pipelinetest.Reader(kafka, cfg.Topics.Live, cfg.Topics.Dead)
				like := func() {
					kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte("cat")})
				}
				like()
				var batches [][]byte
				for range 3 {
					batches = append(batches, tc.poison.Produce(t, cl, cfg.Topics.Ingestion, 0))
				}
				like()
				counted, letters := uint64(0), []*kgo.Record(nil)
				kafkatest.Poll(t, cl, 5*time.Second, func(r *kgo.Record) {
					if r.Topic == cfg.Topics.Dead {
						if header(r, "dead.batch") != "" {
							letters = append(letters, r)
						}
						return
					}
					running, err := likes.ParseRunningCounts(r.Value)
					if err != nil {
						t.Error(err)
					}
					counted = uint64(running.Total)
				})
				if counted != 2 {
					t.Errorf("%d likes counted, want 2: one before the batches, and one after them", counted)
				}
				if len(letters) != len(batches) {
					t.Errorf("%d dead letters, want %d", len(letters), len(batches))
				}
				for i, r := range letters {
					if !strings.Contains(header(r, "dead.reason"), tc.reason) || !bytes.HasSuffix(bytes.ToLower(r.Value), bytes.ToLower(batches[i][61:])) {
						t.Errorf("dead letter of %d bytes with headers %s; "+
							"want the %d bytes of the batch, and a reason that contains %q",
							len(r.Value), r.Headers, len(batches[i]), tc.reason)
					}
				}
				if !health.Ready() || log.With("passed over data") == 0 {
					t.Errorf("ready: %v, want true; want \"passed over data\" in the log: %s", health.Ready(), log.All())
				}
				stop()
			})
		})
	}
}

// A batch that has fewer records than its header states must not keep windows from closing, because the windows also
// hold the likes of other partitions.
func TestBatchThatIsCutHoldsNoWindowUp(t *testing.T) { synctest.Test(t, testBatchThatIsCut) }

func testBatchThatIsCut(t *testing.T) {
	cfg, kafka := pipelinetest.New(t)
	cfg.Pane, cfg.Grace, cfg.IdleAfter = time.Second, 0, 100*time.Millisecond
	stop := pipelinetest.Start(t, cfg)
	cl := pipelinetest.Reader(kafka, cfg.Topics.Aggregations[0], cfg.Topics.Dead)
	like := func(video string) {
		for cl.ProduceSync(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: 1, Value: []byte(video)}).FirstErr() != nil {
			time.Sleep(100 * time.Millisecond) // the topic is about to be created
		}
	}
	like("first")
	pipelinetest.Poison{Claimed: 3, Records: record(0, "dog")}.Produce(t, cl, cfg.Topics.Ingestion, 0)
	like("cat")
	got := make(map[string]int)
	until, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for until.Err() == nil && len(got) < 4 {
		cl.PollFetches(until).EachRecord(func(r *kgo.Record) { got[string(r.Key)+header(r, "dead.offset")]++ })
	}
	if len(got) != 4 || got["first"] != 1 || got["cat"] != 1 || got["dog"] != 1 || got["1"] != 1 {
		t.Errorf("final counts and dead letters: %v, want a count of each video, and the rest of the batch from offset 1 on as a dead letter", got)
	}
	stop()
}

func header(r *kgo.Record, key string) string {
	for _, h := range r.Headers {
		if h.Key == key {
			return string(h.Value)
		}
	}
	return ""
}

// A batch with reserved attributes is passed over in the ingestion topic only. In an internal
// topic, such a batch is read as usual, because a processor may have written it.
func TestReservedAttributesInInternalTopicsAreRead(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Kafka.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
			s.Kafka.KeepControl()
			for _, topic := range r.(*kmsg.ProduceRequest).Topics {
				for _, p := range topic.Partitions {
					if transactional := p.Records[22]&0x10 != 0; transactional {
						p.Records[21] |= 1
						recordbatch.Seal(p.Records)
					}
				}
			}
			return nil, nil, false
		})
		for range 2 {
			s.Cfg.Stores = new(pipelinetest.Disks) // the counts must come from the changelog
			s.Start()
			s.Like("cat", 2)
			time.Sleep(30 * time.Second)
			s.Stop()
		}
		s.Want("cat", 4)
		s.WantLine("passed over data", 0)
	})
}

// When a processor starts, it rereads the keys of old likes. Unreadable batches between these likes
// do not delay the new likes.
func TestUnreadableBatchesDelayNoStart(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		const old = 50
		for i := range old {
			s.LikeWithKey(strconv.Itoa(i))
			pipelinetest.NoGzip.Produce(t, s.Client, s.Cfg.Topics.Ingestion, 0)
		}
		time.Sleep(10 * time.Second)
		s.Stop()
		s.Start()
		s.LikeWithKey(strconv.Itoa(old - 1))
		s.LikeWithKey("new")
		time.Sleep(3 * time.Second)
		if total := s.Total(); total != old+1 {
			t.Errorf("the total is %d, want %d", total, old+1)
		}
	})
}

// If the last batch of a repartition partition is unreadable, COUNT skips it and has nothing left to read. COUNT is
// then not stuck, so the process must not exit.
func TestUnreadableLastBatchIsNoStall(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 1)
		time.Sleep(time.Second)
		// While PARTITION cannot commit, no batch follows the unreadable one.
		fault := s.Kafka.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Produce}, Topic: s.Cfg.Topics.Positions, Err: kerr.TopicAuthorizationFailed, Count: -1,
		})
		s.Stop()
		pipelinetest.NoGzip.Produce(t, s.Client, s.Cfg.Topics.Repartition, 0)
		s.Start()
		time.Sleep(90 * time.Second)
		fault.Remove()
		s.Like("cat", 1)
		time.Sleep(time.Minute)
		s.Want("cat", 2)
		s.Stop()
	})
}
