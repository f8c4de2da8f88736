package fetch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// fetchWait is how long a broker may wait for records before it answers a fetch with none, unless
// Config.Wait is longer. A new task may have to wait that long for its first records,
// since a fetch that is already under way does not include the task's partition.
const fetchWait = 200 * time.Millisecond

// Reader reads partitions for tasks, with one client that is in no group. It
// reads committed records only, and never resets an offset by itself. Control
// records are delivered too, because a task's position must advance past their offsets.
//
// Subscriptions are changed only between two polls, by the goroutine that polls. So no poll spans a change, and a
// new subscription never gets records that were fetched for an earlier subscription of the same partition.
//
// A batch that cannot be read is delivered as an UnreadableBatch, and reading
// goes on after it: see [Subscription.readAround].
type Reader struct {
	cl     *kgo.Client
	single *kgo.Client // for single requests (see the type requests), which must not wait behind the fetches of cl
	Memory *Memory
	fetch  int32          // bytes of a partition to request at a time
	inZone bool           // the client reads from replicas in its own zone; single requests cannot do that
	Done   chan struct{}  // closed once [Reader.run] has closed the client
	around sync.WaitGroup // goroutines that read a partition with single requests
	// ingestion is the name of the ingestion topic. It is set before the reader runs.
	ingestion string
	// ids holds the ids that the topics had when the work began. It is complete before the first subscription.
	ids map[string]window.TopicID
	// beat returns the present commit interval. If it is set, the reader pauses its polling between
	// two commits: see [pacer].
	beat    func() time.Duration
	offBeat bool // see Config.OffBeat
	wide    bool // see Config.Wide
	// leftToClient maps a partition to the last time that readBacklog could not read it.
	leftToClient sync.Map
	epochs       *epochs

	mu    sync.Mutex                  // guards the next three fields
	queue []func(ctx context.Context) // functions that the polling goroutine has to call
	wake  func()                      // ends the poll under way
	subs  map[health.TopicPartition]*Subscription
}

// newReader returns a reader of the given topics. Its client is given the topics now, so that it
// looks up the partitions' leaders in advance. Otherwise, the client would look them up when a task
// first subscribes to a topic. If any subscription changed during that lookup, the client would
// wait a second before it repeated the lookup, and the task would be delayed.
func newReader(single *kgo.Client, memory *Memory, cfg *Config, topics []string, more ...kgo.Opt) (*Reader, error) {
	none := make(map[string]map[int32]kgo.Offset, len(topics)) // tasks add their partitions as they start
	for _, topic := range topics {
		none[topic] = nil
	}
	m, opts := cfg.Sizes, append(cfg.ClientOptions("reader"), recordbatch.StopAtReserved(single)...)
	opts = append(opts, more...)
	cl, err := kclient.New(append(opts,
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.KeepControlRecords(),
		kgo.FetchMaxWait(max(fetchWait, cfg.Wait)),
		kgo.WithDecompressor(memory),
		kgo.WithHooks(memory),
		kgo.FetchMaxPartitionBytes(m.Fetch),
		kgo.FetchMaxBytes(max(m.Fetch, int32(min(m.Fetches/fetchShare, defaultFetch)))),
		kgo.ConsumePartitions(none),
	)...)
	if err != nil {
		return nil, fmt.Errorf("create reader: %w", err)
	}
	return &Reader{
		cl:     cl,
		single: single,
		wide:   cfg.Wide,
		Memory: memory,
		fetch:  m.Fetch,
		inZone: cl.OptValue(kgo.Rack) != "",
		Done:   make(chan struct{}),
		wake:   func() {},
		subs:   make(map[health.TopicPartition]*Subscription),
		epochs: &epochs{log: cfg.Log},
	}, nil
}

// run polls until ctx is done, and closes the client.
func (r *Reader) run(ctx context.Context) {
	defer r.around.Wait() // runs last, since these goroutines may wait for r.done
	defer close(r.Done)
	defer r.cl.Close()
	var pace pacer
	var restUntil time.Time
	for ctx.Err() == nil {
		poll, cancel := context.WithCancel(ctx)
		r.mu.Lock()
		queue := r.queue
		r.queue, r.wake = nil, cancel
		r.mu.Unlock()
		for _, f := range queue {
			f(ctx)
		}
		if rest := time.Until(restUntil); rest > 0 && len(queue) == 0 {
			wait.Sleep(poll, rest)
		}
		began := time.Now()
		fetches := r.cl.PollFetches(poll)
		cancel()
		if r.beat != nil {
			now, interval, shift := time.Now(), r.beat(), time.Duration(0)
			if r.offBeat {
				shift = interval / 2
			}
			restUntil = now.Add(pace.rest(fetches, began.Add(shift), now.Add(shift), interval))
		}
		if r.wide && time.Until(restUntil) < gatherFor && !fetches.Empty() && !behind(fetches) {
			restUntil = time.Now().Add(gatherFor)
		}
		r.deliver(ctx, fetches)
	}
}

// deliver passes the result of a poll to the subscriptions.
func (r *Reader) deliver(ctx context.Context, fetches kgo.Fetches) {
	// If a partition has lost records, the client rewinds by itself, and fetches the records that replace the lost
	// ones. A poll may return these new records before the ErrDataLoss. They are dropped here. The task gets them
	// later, because it subscribes again after any error.
	var lost []health.TopicPartition
	parts := 0
	fetches.EachPartition(func(p kgo.FetchTopicPartition) {
		parts++
		if _, is := errors.AsType[*kgo.ErrDataLoss](p.Err); is {
			lost = append(lost, health.TopicPartition{Topic: p.Topic, Partition: p.Partition})
		}
	})
	memory := r.Memory.claim()
	share := memory / int64(max(parts, 1))
	r.Memory.Release(memory - share*int64(parts))
	refused := make(map[*Subscription]error)
	fetches.EachPartition(func(p kgo.FetchTopicPartition) {
		at := health.TopicPartition{Topic: p.Topic, Partition: p.Partition}
		r.mu.Lock()
		sub := r.subs[at]
		r.mu.Unlock()
		if slices.Contains(lost, at) {
			p.Records = nil
		}
		f := Fetched{Records: p.Records, Err: p.Err, memory: share}
		if sub == nil {
			r.Memory.Release(share)
			return
		}
		if features.MayRefuse(f.Err) {
			refused[sub] = f.Err
			f.Err = nil
		}
		if !unreadable(f.Err) {
			farBehind := sub.farBehind(&p.FetchPartition) // first, since the task may recycle the records
			sub.push(f)
			if farBehind {
				r.startAround(ctx, sub, sub.readBacklog)
			}
			return
		}
		f.Err = nil
		sub.push(f)
		if errors.Is(p.Err, ErrNoMemory) {
			r.startAround(ctx, sub, sub.readWithinMemory)
		} else {
			r.startAround(ctx, sub, sub.readAround)
		}
	})
	for sub, err := range refused { // only now, since the poll may have records after the error
		r.startAround(ctx, sub, func(ctx context.Context) { sub.skipRefusedCheck(ctx, err) })
	}
}

// between lets the polling goroutine call f between two polls. It returns when f
// has returned or the reader has ended. The context that f gets ends with the reader.
func (r *Reader) between(f func(ctx context.Context)) {
	called := make(chan struct{})
	r.mu.Lock()
	r.queue = append(r.queue, func(ctx context.Context) { f(ctx); close(called) })
	r.wake()
	r.mu.Unlock()
	select {
	case <-called:
	case <-r.Done:
	}
}

// Subscribe starts to read a partition. The partition must not have another subscription. The caller closes the
// subscription.
func (r *Reader) Subscribe(topic string, partition int32, from kgo.Offset) *Subscription {
	return r.open(topic, partition, from, false, 0)
}

// open does the work of subscribe and SubscribeBriefly.
func (r *Reader) open(topic string, partition int32, from kgo.Offset, brief bool, unread int64) *Subscription {
	at := from.EpochOffset()
	sub := &Subscription{r: r, At: health.TopicPartition{Topic: topic, Partition: partition},
		next: at.Offset, epoch: at.Epoch, brief: brief, Ready: make(chan struct{}, 1), room: make(chan struct{}, 1),
		activeAt: time.Now()}
	r.between(func(ctx context.Context) {
		r.mu.Lock()
		if r.subs[sub.At] != nil {
			panic(fmt.Sprintf("fetch: second subscription to %s/%d", topic, partition))
		}
		r.subs[sub.At] = sub
		r.mu.Unlock()
		if unread >= backlogAtStart && sub.mayReadBacklog() {
			sub.around = true
			r.around.Go(func() { sub.readBacklog(ctx) })
			return
		}
		r.consume(sub.At, from)
	})
	return sub
}

// consume lets the client read a partition. The polling goroutine calls it.
func (r *Reader) consume(at health.TopicPartition, from kgo.Offset) {
	if r.epochs.lacking.Load() {
		from = from.WithEpoch(window.NoEpoch) // the client would try forever to check the epoch
	}
	r.cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{at.Topic: {at.Partition: from}})
}

// stopConsuming takes a partition away from the client. The polling goroutine calls it.
func (r *Reader) stopConsuming(s *Subscription) {
	r.cl.RemoveConsumePartitions(s.partitions())
	// The client has dropped the fetches that no poll has taken. The next poll, which would release their memory, may
	// not return for a long time.
	r.Memory.Release(r.Memory.claim())
}

const (
	// maxFetches bounds how many fetches of one partition wait for its task. At the bound, the
	// partition is paused. If memory is full, the partition is paused before it reaches the bound.
	maxFetches = 8
	// fetchShare bounds one response of a broker, before it is decompressed, to
	// 1/fetchShare of the memory for fetches. Once decoded, the records take several
	// times as much memory as the response.
	fetchShare = 8
	// defaultFetch is the client's default bound on a response.
	defaultFetch = 50 << 20
)

// A broker answers a waiting fetch as soon as one record arrives. Under a steady stream of likes, a reader would
// therefore fetch about a thousand times a second, and these requests would cost more than the counting. But PARTITION
// needs the likes only at its next beat, which is the time of its next commit. So the reader of likes rests (does not
// poll) until shortly before that beat.

const (
	// leadShare ends each rest early: the reader never rests in the last 1/leadShare of a commit interval.
	leadShare = 5
	// mostRest bounds one rest. Without it, a long commit interval would make a task seem stuck.
	mostRest = 100 * time.Millisecond
	// behindFor is how long the reader stays awake after a poll that left records unread. The next poll alone
	// cannot show that the reader has caught up: each broker answers separately, so that poll may not include the
	// partition that is behind.
	behindFor = time.Second
	// gatherFor is the least rest of each reader in a wide fleet. There, some partition always has news, and each
	// fetch makes the broker look at all of them.
	gatherFor = 15 * time.Millisecond
)

// pacer decides when the reader of likes rests. Without rests, nearly every like would cost a fetch of its own.
//
// Kafka's fetch.min.bytes would also save fetches, but it cannot change at run time, and would delay a single like.
type pacer struct {
	behindAt time.Time // when a poll last failed, or left committed records unread
}

// rest returns how long the reader should rest after a poll that lasted from began until now. It
// returns 0 after a slow poll. In that case, either likes are rare and should not wait, or
// the broker is so far away that a fetch might not return before the beat.
func (p *pacer) rest(fetches kgo.Fetches, began, now time.Time, interval time.Duration) time.Duration {
	if behind(fetches) {
		p.behindAt = now
	}
	lead := interval / leadShare
	if fetches.Empty() || now.Sub(p.behindAt) < behindFor || now.Sub(began) >= min(lead, mostRest) {
		return 0
	}
	return min(max(commit.NextBeat(now, interval).Sub(now)-lead, 0), mostRest)
}

// behind reports whether a poll has failed, or has left committed records unread.
func behind(fetches kgo.Fetches) (is bool) {
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		if n := len(f.Records); f.Err != nil || n > 0 && f.Records[n-1].Offset+1 < f.LastStableOffset {
			is = true
		}
	})
	return is
}
