package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

const (
	hot        = 1_000 // the number of hot videos; they get half of the requests
	requests   = 2_000 // per second
	changes    = 1_000 // how many running counts are published per second while requests are sent
	clients    = 16    // connections
	partitions = 3     // of each topic
	flushTime  = 10 * time.Second
)

// publisher writes running counts to Kafka.
type publisher struct {
	client *kgo.Client
	topics likes.Topics
	last   [hot]int64 // for each hot video, the last total that [publisher.change] published
}

func newPublisher(o options) (*publisher, error) {
	client, err := o.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(10*time.Millisecond))
	return &publisher{client: client, topics: likes.DefaultTopics()}, err
}

// videoID returns the id of video i. The ids are scrambled, because real ids do not arrive in sorted order either.
func videoID(i int) likes.VideoID {
	const odd = 2654435761 // multiplying by an odd number maps different uint32 values to different results
	return likes.VideoID(fmt.Sprintf("%08x-8907-4f43-bb4c-%012d", uint32(i)*odd, i))
}

// record returns a Kafka record with the running counts of video i, as if the video had just been liked.
func (p *publisher) record(i int, total int64) *kgo.Record {
	now, id := time.Now(), videoID(i)
	l := likes.RunningCounts{Video: id, Total: total, AsOf: now.UTC()}
	for j, w := range likes.Windows {
		first := w.First(likes.PaneOf(now.UnixMilli(), time.Minute))
		end := first + likes.Pane(w.Panes)
		l.Windows[j] = likes.WindowCount{Start: first.Start(time.Minute), End: end.Start(time.Minute),
			Count: uint64(total)}
	}
	at := int32(likes.Partition([]byte(id), partitions))
	return &kgo.Record{Topic: p.topics.Live, Partition: at, Key: []byte(id), Value: l.Append(nil)}
}

// fill creates the topics and publishes counts of all videos. It skips the videos whose counts an
// earlier run has published. It estimates the number of these videos from the topic's end offsets.
func (p *publisher) fill(ctx context.Context, o options) error {
	for _, topic := range append(p.topics.Aggregations[:], p.topics.Live) {
		if err := o.Create(ctx, partitions, nil, topic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
	}
	ends, err := o.Admin.ListEndOffsets(ctx, p.topics.Live)
	if err != nil {
		return fmt.Errorf("list offsets: %w", err)
	}
	published := 0
	ends.Each(func(o kadm.ListedOffset) { published += int(o.Offset) })
	return o.Load(ctx, func(send func(*kgo.Record) bool) {
		for i := max(0, published-rig.Buffered); i < o.videos && send(p.record(i, 1)); {
			i++
		}
	}, kgo.RecordPartitioner(kgo.ManualPartitioner()))
}

// change publishes new counts until ctx is done. Half of the counts are of hot videos.
func (p *publisher) change(ctx context.Context, videos int) error {
	ticker := time.NewTicker(time.Second / changes)
	defer ticker.Stop()
	for i := int64(2); ; i++ {
		select {
		case <-ticker.C:
			n := rand.IntN(videos)
			if i%2 == 0 {
				n %= hot
			}
			if n < hot {
				p.last[n] = i
			}
			p.client.Produce(context.WithoutCancel(ctx), p.record(n, i), nil)
		case <-ctx.Done():
			ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTime)
			defer cancel()
			return p.client.Flush(ending)
		}
	}
}

// answers holds the response times, by kind of request.
type answers struct {
	cold  program.Times // requests for the counts of a video chosen from all videos
	warm  program.Times // requests for the counts of a hot video
	plain program.Times // requests for the page's settings; they need no counts, and serve as a baseline
	event program.Times // the times from writing a count until its server-sent event arrives
}

// request sends requests until the duration o.span has passed. Half of the requests are for hot videos.
func request(ctx context.Context, url string, o options) (a answers, err error) {
	var mu sync.Mutex // guards the results
	var wait sync.WaitGroup
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}
	end := time.Now().Add(o.span)
	for k := range clients {
		wait.Go(func() {
			time.Sleep(time.Duration(k) * time.Second / requests) // so that the clients do not all send at once
			ticker := time.NewTicker(time.Second * clients / requests)
			defer ticker.Stop()
			for i := 0; time.Now().Before(end); i++ {
				<-ticker.C
				n, times := rand.IntN(o.videos), &a.cold
				if i%2 == 0 {
					n, times = n%hot, &a.warm
				}
				path := "/videos/" + string(videoID(n)) + "/likes"
				if i%8 == 1 {
					path, times = "/config.json", &a.plain
				}
				began := time.Now()
				failed := probe.Send(ctx, client, http.MethodGet, url+path, "", nil)
				took := time.Since(began)
				mu.Lock()
				*times, err = append(*times, took), errors.Join(err, failed)
				mu.Unlock()
				if failed != nil {
					return
				}
			}
		})
	}
	wait.Wait()
	return a, err
}
