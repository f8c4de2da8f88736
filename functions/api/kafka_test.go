package api_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/test/apitest"
)

const topic = "video_clicks_ingestion"

// broker starts a Kafka with the topic for likes.
func broker(t testing.TB, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	return kafkatest.Start(t, append(opts, kfake.SeedTopics(3, topic))...).Cluster
}

// newAPI returns an API that is closed when the test ends.
func newAPI(t testing.TB, cfg api.Config) *api.API {
	t.Helper()
	a, err := apitest.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

func listOf(t testing.TB, videos []api.Video) *catalog.Catalog {
	t.Helper()
	list, err := catalog.New(videos)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// request returns a request for ServeHTTP. The arguments after body are pairs of header name and value.
func request(method, target, body string, headers ...string) *http.Request {
	var r *http.Request
	if body == "" {
		r = httptest.NewRequest(method, target, nil)
	} else {
		r = httptest.NewRequest(method, target, strings.NewReader(body))
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	return r
}

func serve(h http.Handler, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func like(h http.Handler, id string) *httptest.ResponseRecorder {
	return serve(h, request(http.MethodPost, "/dev/videos/"+id+"/likes", ""))
}

// stored returns the number of records in the topic.
func stored(c *kfake.Cluster) int {
	var n int64
	for _, p := range c.PartitionInfos(topic) {
		n += p.HighWatermark
	}
	return int(n)
}

// records returns all records of the topic.
func records(t testing.TB, c *kfake.Cluster, opts ...kgo.Opt) []*kgo.Record {
	t.Helper()
	n := stored(c)
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.ListenAddrs()...), kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(50 * time.Millisecond)}, opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var got []*kgo.Record
	for len(got) < n {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			t.Fatalf("got %d of the topic's %d records", len(got), n)
		}
		got = append(got, fetches.Records()...)
	}
	return got
}

func body(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	b, err := io.ReadAll(w.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
