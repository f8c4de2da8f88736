//go:build unix

package main

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// lz4Topics is a hook that notes the topics from which a client has fetched a batch with lz4.
type lz4Topics struct{ sync.Map }

func (l *lz4Topics) OnFetchBatchRead(_ kgo.BrokerMetadata, topic string, _ int32, b kgo.FetchBatchMetrics) {
	if b.CompressionType == uint8(kgo.CodecLz4) {
		l.Store(topic, true)
	}
}

func (l *lz4Topics) have(topic string) bool {
	_, ok := l.Load(topic)
	return ok
}

// The second start has the default setting and empty stores, so the gateway and VIEWER read all lz4 batches again.
func TestReadersOfCompressedTopics(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	const videos = 300
	dir, topics := t.TempDir(), likes.DefaultTopics()
	r := startStackIn(t, dir, nil, "COUNTER_COMPRESSION=lz4")
	var file strings.Builder
	var anonymous []*kgo.Record
	want := make(map[string]int64)
	for i := range videos {
		video := fmt.Sprint("video", i)
		fmt.Fprintf(&file, "ann,%s\n", video)
		anonymous = append(anonymous, &kgo.Record{Topic: topics.Ingestion, Value: []byte(video)})
		want[video] = 2
	}
	r.must(exitGood, "imported", "import", "--yes", "--pairs", writeFile(t, "viewer,video\n"+file.String()))
	cl := kafkatest.NewClient(t, r.kafka()...)
	kafkatest.Produce(t, cl, anonymous...)
	cl.Close()
	r.exported() // waits until the likes are final
	r.stop()

	var fetched lz4Topics
	// Without its folder, the gateway reads all counts again.
	r = startStackIn(t, dir, []kgo.Opt{kgo.WithHooks(&fetched)}, "COUNTER_GATEWAY_DIR=off")
	for _, topic := range []string{topics.Live, topics.Aggregations[0], pairs.DefaultPairs} {
		r.eventually("lz4 is fetched from "+topic, func() bool { return fetched.have(topic) })
	}
	// The first click counts only if VIEWER has lost the pair.
	newOracle(t).send(r, click{http.MethodPut, pair{"ann", "video7"}}, click{http.MethodPut, pair{"bob", "video7"}})
	want["video7"]++
	if got := len(r.pairs()); got != videos+1 {
		t.Errorf("the export has %d pairs, want %d", got, videos+1)
	}
	if got := r.exported(); !maps.Equal(got, want) {
		t.Errorf("the export has the totals %v, want %v", got, want)
	}
	for video, total := range want {
		r.eventually("the gateway has the total and the windows of "+video, func() bool {
			var sum struct{ Likes int64 }
			r.getJSON("/videos/"+video+"/likes/sum", &sum)
			return int64(r.total(video)) == total && sum.Likes == total-1 // an imported pair is in no window
		})
	}
	r.must(exitGood, "EXACT", "audit")
	r.must(exitGood, "EXACT", "audit", "--viewers")
}
