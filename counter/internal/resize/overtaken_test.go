package resize_test

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
)

// A resize command seems to hang after it has begun to copy the topics, so an operator starts a second
// command. The first command is interrupted while the counts exist only in the second command's
// copy. The first command must not delete that copy.
func TestInterruptedBesideAnother(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCounter(t, 1)
		stop := c.start()
		c.like(2 * time.Minute)
		stop()
		hangs := newSuspension(kmsg.CreateTopics, 1)
		ctx, interrupt := context.WithCancel(t.Context())
		first := c.command(ctx, 5, hangs)
		<-hangs.reached
		const itsCopyAndThreeTopics = 4
		works := newSuspension(kmsg.DeleteTopics, itsCopyAndThreeTopics)
		second := c.command(t.Context(), 2, works)
		<-works.reached
		interrupt()
		close(hangs.resume)
		if err := <-first; err == nil {
			t.Error("the interrupted command returned no error")
		}
		close(works.resume)
		if err := <-second; err != nil {
			t.Errorf("the second command: %v", err)
		}
		c.Cfg.RepartitionPartitions = 2
		c.finish()
	})
}

// A command is interrupted while it waits for the answer to a commit. It still deletes its copy.
func TestInterruptedInACommit(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCounter(t, 1)
		stop := c.start()
		c.like(time.Minute)
		stop()
		ctx, interrupt := context.WithCancel(t.Context())
		c.Kafka.ControlKey(kmsg.EndTxn.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.Kafka.DropControl()
			interrupt()
			c.Kafka.SleepControl(func() { time.Sleep(time.Second) })
			return nil, nil, false
		})
		err := <-c.command(ctx, 5)
		if left := c.Kafka.TopicInfo(c.Cfg.Topics.Resize) != nil; !errors.Is(err, context.Canceled) || left {
			t.Errorf("got error %v, copy still exists = %t; want context.Canceled and false", err, left)
		}
		c.finish()
	})
}

// Kafka confirms a transaction before its records can be read. So the command has to
// wait until it can read all of the copy that it has just written.
func TestCopyThatIsNotVisibleYet(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCounter(t, 1)
		stop := c.start()
		c.like(2 * time.Minute)
		stop()
		var written time.Time // when the command marked the copy as complete
		c.Kafka.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			c.Kafka.KeepControl()
			for _, topic := range r.(*kmsg.ProduceRequest).Topics {
				if bytes.Contains(topic.Partitions[0].Records, []byte("complete")) {
					written = time.Now()
				}
			}
			return nil, nil, false
		})
		c.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			c.Kafka.KeepControl()
			req := r.(*kmsg.ListOffsetsRequest)
			if req.IsolationLevel == 0 || req.Topics[0].Topic != c.Cfg.Topics.Resize || time.Since(written) > time.Second {
				return nil, nil, false
			}
			answer := req.ResponseKind().(*kmsg.ListOffsetsResponse)
			for _, t := range req.Topics {
				topic := kmsg.NewListOffsetsResponseTopic()
				topic.Topic = t.Topic
				for _, p := range t.Partitions {
					partition := kmsg.NewListOffsetsResponseTopicPartition()
					partition.Partition, partition.Offset = p.Partition, 0
					topic.Partitions = append(topic.Partitions, partition)
				}
				answer.Topics = append(answer.Topics, topic)
			}
			return answer, nil, true
		})
		if err := <-c.command(t.Context(), 2); err != nil {
			t.Errorf("the command failed: %v", err)
		}
		if written.IsZero() {
			t.Error("the test never saw the record that marks the copy as complete")
		}
		c.Cfg.RepartitionPartitions = 2
		c.finish()
	})
}

// A command is suspended while it deletes the old topics, and a second command completes the resize.
// When the first command resumes, it does not delete the new topics.
func TestSuspendedWhileItDeletes(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCounter(t, 1)
		stop := c.start()
		c.like(2 * time.Minute)
		stop()
		s := newSuspension(kmsg.DeleteTopics, 1)
		first := c.command(t.Context(), 5, s)
		<-s.reached
		if err := <-c.command(t.Context(), 2); err != nil {
			t.Fatalf("the second command: %v", err)
		}
		close(s.resume)
		if err := <-first; err == nil {
			t.Error("the suspended command returned no error")
		}
		c.Cfg.RepartitionPartitions = 2
		c.finish()
	})
}

// A command is suspended when it is about to write, as if its laptop went to sleep. A second command
// completes the resize, and processors start counting again. When the first command resumes, it writes nothing.
func TestSuspendedBeforeItWrites(t *testing.T) {
	race.SkipSlow(t)
	// A command creates four producers, in this order: for the lock, for the copy, for the new topics,
	// and for the positions. The test suspends the command when it creates the third or the fourth.
	for name, producer := range map[string]int64{"before the new topics": 3, "before the positions": 4} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCounter(t, 1)
				stop := c.start()
				c.like(2 * time.Minute)
				stop()
				s := newSuspension(kmsg.InitProducerID, producer)
				first := c.command(t.Context(), 5, s)
				<-s.reached
				if err := <-c.command(t.Context(), 2); err != nil {
					t.Fatalf("the second command: %v", err)
				}
				c.Cfg.RepartitionPartitions = 2
				stop = c.start()
				c.like(5 * time.Second) // only briefly, so that the first command's requests do not time out meanwhile
				close(s.resume)
				if err := <-first; err == nil {
					t.Error("the suspended command returned no error")
				}
				stop()
				c.finish()
				c.checkPositions()
			})
		})
	}
}

// checkPositions reads the positions of PARTITION's tasks. Each position holds the id of the repartition
// topic, and each resize changes that id. The test fails if an old id appears again after a newer one.
func (c *counter) checkPositions() {
	admin, topic := kadm.NewClient(c.Client), c.Cfg.Topics.Positions
	starts, err := admin.ListStartOffsets(c.Context(), topic)
	c.Must(err)
	ends, err := admin.ListCommittedOffsets(c.Context(), topic)
	c.Must(err)
	ends.Each(func(end kadm.ListedOffset) {
		past, last := make(map[window.TopicID]bool), window.TopicID{}
		all := reader.Range{Topic: topic, Partition: end.Partition, From: starts[topic][end.Partition].Offset, To: end.Offset}
		err := reader.All(c.Context(), c.Cfg.Client, c.Cfg.Brokers, all, func(rec *kgo.Record) error {
			if string(rec.Key) != window.PositionKey {
				return nil
			}
			pos, err := window.ParseIngestionPosition(rec.Value)
			if err != nil || pos.To == last {
				return err
			}
			if past[pos.To] {
				c.Errorf("%s/%d: the position at offset %d names an already deleted topic",
					topic, end.Partition, rec.Offset)
			}
			past[last], last = true, pos.To
			return nil
		})
		if err != nil {
			c.Fatal(err)
		}
	})
}

// Run refuses a plan if another resize has happened since the plan was made.
func TestOldPlan(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCounter(t, 1)
		stop := c.start()
		c.like(time.Minute)
		stop()
		r := c.open()
		old, err := r.Plan(t.Context(), 5)
		if err != nil {
			t.Fatal(err)
		}
		if err := <-c.command(t.Context(), 6); err != nil {
			t.Fatal(err)
		}
		if err := r.Run(t.Context(), old); err == nil {
			t.Error("Run accepted an outdated plan: the plan assumes 3 partitions, but there are now 6")
		}
		c.Cfg.RepartitionPartitions = 6
		c.finish()
	})
}

// command begins a resize.
func (c *counter) command(ctx context.Context, n int, hooks ...kgo.Hook) <-chan error {
	ended := make(chan error, 1)
	r := c.open(kgo.WithHooks(hooks...))
	go func() {
		p, err := r.Plan(ctx, n)
		if err == nil {
			err = r.Run(ctx, p)
		}
		ended <- err
	}()
	return ended
}

func (c *counter) open(opts ...kgo.Opt) *resize.Resizer {
	kafka := append([]kgo.Opt{kgo.Dialer(c.Kafka.Net.DialContext)}, opts...)
	f, err := cluster.Open(cluster.Config{Brokers: c.Cfg.Brokers, Kafka: c.Cfg.Client, Topics: c.Cfg.Topics, Group: c.Cfg.Group})
	c.Must(err)
	c.Cleanup(f.Close)
	r, err := resize.Open(resize.Config{Brokers: c.Cfg.Brokers, Kafka: kafka, Topics: c.Cfg.Topics, Group: c.Cfg.Group, Fence: f.Fence})
	c.Must(err)
	c.Cleanup(r.Close)
	return r
}

// finish lets a processor count until all windows have closed, and checks all counts.
func (c *counter) finish() {
	stop := c.start()
	c.like(time.Minute)
	time.Sleep(12 * time.Minute)
	stop()
	c.audit()
}

// suspension is a hook that blocks a command once the command has received a set number of
// answers from Kafka. The command continues when the test closes the channel in the field resume.
type suspension struct {
	key     kmsg.Key // only answers to this kind of request are counted
	left    atomic.Int64
	once    sync.Once
	reached chan struct{}
	resume  chan struct{}
}

func newSuspension(key kmsg.Key, answer int64) *suspension {
	s := &suspension{key: key, reached: make(chan struct{}), resume: make(chan struct{})}
	s.left.Store(answer)
	return s
}

// OnBrokerRead implements [kgo.HookBrokerRead].
func (s *suspension) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == int16(s.key) {
		s.left.Add(-1)
	}
	if s.left.Load() <= 0 {
		s.once.Do(func() { close(s.reached) })
		<-s.resume
	}
}
