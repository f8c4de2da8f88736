package partition

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// After an aborted transaction, keys are read back record by record. The like at the position is not counted yet, so
// its key must not be among them.
func TestKeyAtThePositionIsNew(t *testing.T) {
	withTask(t, 1, func(s *site) {
		stop := s.lead()
		s.send(keyed("a"))
		s.Begin(s.Topics.Ingestion, keyed("aborted"))(kgo.TryAbort)
		s.send(keyed("b"))
		s.Must(stop())
		s.send(keyed("c"))
		s.lead()
		s.wantLikes(3)
		s.send(keyed("a"), keyed("b"), keyed("c"), keyed("aborted"))
		s.wantLikes(4)
	})
}

// withKeys returns a position that remembers the keys of all records before it.
func (s *site) withKeys(next int64) window.IngestionPosition {
	pos := s.positionAt(next)
	pos.Epoch = 0
	pos.Known = true
	pos.Watermark = time.Now().UnixMilli()
	pos.Newest = pos.Watermark
	pos.Keys = next
	return pos
}

// remembered returns those of some one-letter keys that a combiner takes for repeats.
func remembered(c *window.Combiner, keys string) (found string) {
	for key := range strings.SplitSeq(keys, "") {
		err := c.AddLikes(c.Next(), time.Now().UnixMilli(), []byte("cat"), &likes.Headers{Key: []byte(key)})
		if errors.Is(err, window.ErrRepeated) {
			found += key
		}
	}
	return found
}

// The slow reader takes over wherever the quick one stops, and so hides its mistakes from the other tests.
func TestBothReadersFindTheSameKeys(t *testing.T) {
	withTask(t, 1, func(s *site) {
		topic := s.Topics.Ingestion
		s.send(keyed("a"), keyed("b"), tasktest.Record("", "cat", likes.KeyHeader, "c", likes.CountHeader, "many"))
		long := tasktest.Record(strings.Repeat("x", 500), "cat", likes.KeyHeader, "d")
		long.Topic = topic
		kafkatest.Produce(s.T, s.NewClient(kgo.ProducerBatchCompression(kgo.SnappyCompression())), long)
		s.Begin(topic, keyed("e"))(kgo.TryCommit)
		s.NewEpoch(topic)
		s.send(keyed("f"), keyed("g"))
		const from, next = 1, 7
		at := health.TopicPartition{Topic: topic}
		for epoch, want := range map[int32]string{0: "bde", 1: "bdef", window.NoEpoch: "bdef"} {
			for bytes, end := range map[int32]int64{1: next, 1 << 20: next + 1} {
				quick := keyReader{
					requests: s.Env.Kafka.Reader.Requests(at), memory: s.Env.Kafka.Reader.Memory, fetch: bytes,
					combiner: s.runAt(s.withKeys(next)).combiner, from: from, next: next, epoch: epoch,
				}
				var reported int64
				s.Want("offset reached", quick.read(s.Context(), func(at int64) { reported = at }), end)
				s.Want("offset reported", reported, end)
				s.Want("keys of the quick reader", remembered(quick.combiner, "abcdefg"), want)
			}
			slow := s.runAt(s.withKeys(next))
			_, err := slow.readKeysOfRecords(s.Context(), s.Env.Kafka.CommittedReader(at), from, next, epoch)
			s.Must(err)
			s.Want("keys of the slow reader", remembered(slow.combiner, "abcdefg"), want)
		}
		s.WantReleased()
	})
}

func TestStandbyFollowsKeys(t *testing.T) {
	withTask(t, 1, func(s *site) {
		topic, standby := s.Topics.Positions, &s.task.Standby
		s.send(keyed("a"), keyed("b"))
		end := s.Begin(topic, tasktest.Record(window.BarrierKey, ""), s.task.positionRecord(s.withKeys(2)))
		s.Go(s.task.Attempt)
		s.TellEnd(standby.EndOffsets, topic)
		s.Want("current without the last position", standby.Current.Load(), false)
		end(kgo.TryCommit)
		s.Pass(2 * time.Second)
		s.TellEnd(standby.EndOffsets, topic)
		s.Want("current", standby.Current.Load(), true)
		s.Want("offset", standby.Next.Load(), s.End(topic))
		s.Write(topic, tasktest.Record("foreign", ""))
		s.Poison(topic)
		s.Pass(2 * time.Second)
		s.Want("offset after foreign data", standby.Next.Load(), s.End(topic))
		s.WantMetric("likes_passed_over_total", 2)

		s.Expire(s.Topics.Ingestion, 2) // only the standby has the keys now
		s.task.TakeOver()
		s.send(keyed("a"), keyed("b"), keyed("c"))
		s.Settle()
		s.WantMetric("likes_repeated_total", 2)
	})
}

func TestKeysOfAFailedCommitAreForgotten(t *testing.T) {
	withTask(t, 1, func(s *site) {
		stop := s.lead()
		s.send(keyed("a"))
		s.Fence(s.Topics.Positions)
		s.send(keyed("b"))
		s.WantError("a fenced task", stop(), "not committed")
		s.lead()
		s.wantLikes(2)
	})
}

func TestKnownKeysAreUsedOnlyIfTheirRecordsRemain(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.send(keyed("a"), keyed("b"))
		s.NewEpoch(s.Topics.Ingestion)
		s.send(keyed("c"))
		now := s.withKeys(3)
		type position = window.IngestionPosition
		for name, tt := range map[string]struct {
			earlier position
			want    bool
		}{
			"the same":                      {now, true},
			"another topic":                 {position{Next: 2}, false},
			"further":                       {position{Identity: now.Identity, Next: 4}, false},
			"another task's":                {position{Identity: now.Identity, Next: 2, Base: 9}, true},
			"another task's, before a loss": {position{Identity: now.Identity, Next: 3, Base: 9}, false},
			"another task's, with no epoch": {position{Identity: now.Identity, Base: 9, Epoch: window.NoEpoch}, false},
		} {
			got, err := s.runAt(now).continues(s.Context(), tt.earlier)
			s.Must(err)
			s.Want(name, got, tt.want)
		}
	})
}

// keyDisk is a disk on which no file can be created.
type keyDisk struct{ err error }

func (d *keyDisk) Create() (window.KeyFile, error) { return nil, d.err }
func (d *keyDisk) Space() error                    { return d.err }

func TestFailedDiskOfKeysEndsTheAttempt(t *testing.T) {
	for cause, full := range map[error]bool{state.ErrNoSpace: true, errors.New("broken"): false} {
		withTask(t, 1, func(s *site) {
			disk := &keyDisk{cause}
			s.task.stage.Keys = window.KeyConfig{Window: time.Hour, Most: 2, Disk: disk}
			records := make([]*kgo.Record, 4000)
			for i := range records {
				records[i] = keyed(fmt.Sprint(i))
			}
			s.Begin(s.Topics.Ingestion, records...)(kgo.TryCommit)
			s.Want("waits for space before it needs any", s.task.stage.DiskFull(), false)
			s.WantError("counting", s.lead()(), cause.Error())
			s.WantMetric("likes_dead_letters_total", 0)
			s.write(s.withKeys(4000))
			s.WantError("reading keys back", s.lead()(), "read idempotency keys")
			s.Want("waits for space", s.task.stage.DiskFull(), full)
			disk.err = nil
			s.Want("waits although there is space", s.task.stage.DiskFull(), false)
		})
	}
}

func TestQuickReaderStopsAtWhatIsNotSimple(t *testing.T) {
	for name, write := range map[string]func(*site){
		"the end":         func(*site) {},
		"no gzip":         func(s *site) { s.Poison(s.Topics.Ingestion) },
		"too few records": func(s *site) { kafkatest.Poison{Claimed: 3}.Produce(s.T, s.Client, s.Topics.Ingestion, 0) },
	} {
		withTask(t, 1, func(s *site) {
			s.send(keyed("a"))
			write(s)
			if name != "the end" {
				s.send(keyed("b"))
			}
			reader := s.Env.Kafka.Reader
			quick := keyReader{
				requests: reader.Requests(health.TopicPartition{Topic: s.Topics.Ingestion}), memory: reader.Memory, fetch: 1,
				combiner: s.runAt(s.withKeys(5)).combiner, next: 5,
			}
			s.Want(name, quick.read(s.Context(), func(int64) {}), 1)
		})
	}
}

func TestStandbyStartsOverAfterADeletedPosition(t *testing.T) {
	for refusals, want := range map[int]string{1: "canceled", 99: "OFFSET_OUT_OF_RANGE"} {
		withTask(t, 1, func(s *site) {
			s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: s.Topics.Positions, Err: kerr.OffsetOutOfRange, Count: refusals})
			stop := s.Go(s.task.Attempt)
			s.Pass(5 * time.Second)
			s.WantError("the attempt", stop(), want)
		})
	}
}
