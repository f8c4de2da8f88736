package viewer_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// viewerSite is a storage with viewers on, and one partition in each topic. The fields belong to the processor that
// the storage starts.
type viewerSite struct {
	*pipelinetest.Storage
	handler atomic.Value
	parts   *pipelinetest.Health
}

func newViewerSite(t *testing.T) *viewerSite {
	s := &viewerSite{Storage: pipelinetest.NewStorage(t), parts: new(pipelinetest.Health)}
	s.Cfg.IngestionPartitions, s.Cfg.RepartitionPartitions = 1, 1
	s.Cfg.Viewers = pairs.Config{On: true, Intents: pairs.DefaultIntents, Pairs: pairs.DefaultPairs, Group: "g-viewer", Partitions: 1, Secret: "secret"}
	s.Cfg.PairStores, s.Cfg.AdminAddr, s.Cfg.Health = pipeline.NewMemoryPairStores(), "first:9100", s.parts
	s.Cfg.Serve = func(_ string, h http.Handler) { s.handler.Store(h) }
	return s
}

// second starts another processor with stores of its own, and returns its handler.
func (s *viewerSite) second() (h http.Handler) {
	cfg, served := s.Cfg, make(chan http.Handler, 1)
	cfg.Stores, cfg.PairStores, cfg.Metrics, cfg.Health, cfg.AdminAddr = new(pipelinetest.Disks), nil, prometheus.NewRegistry(), new(pipelinetest.Health), "second:9100"
	cfg.Client, cfg.Space = s.Kafka.ClientOptions(), nil
	cfg.Serve = func(_ string, h http.Handler) { served <- h }
	pipelinetest.Start(s.T, cfg)
	return <-served
}

// send sends intents such as "+cat" for a viewer, and returns the offset after the last one.
func (s *viewerSite) send(viewer string, intents ...string) (next int64) {
	s.T.Helper()
	for _, value := range intents {
		r := &kgo.Record{Topic: pairs.DefaultIntents, Key: []byte(viewer), Value: []byte(value)}
		s.Produce(r)
		next = r.Offset + 1
	}
	return next
}

// click is like send, and lets the intents commit.
func (s *viewerSite) click(viewer string, intents ...string) {
	s.T.Helper()
	s.send(viewer, intents...)
	time.Sleep(time.Second)
}

func askViewer(h http.Handler, secret string, q pairs.Query) (a pairs.Answer, code int) {
	body, _ := json.Marshal(q)
	req, w := httptest.NewRequest("POST", pairs.ReadPath, bytes.NewReader(body)), httptest.NewRecorder()
	req.Header.Set("Authorization", "Bearer "+secret)
	h.ServeHTTP(w, req)
	json.Unmarshal(w.Body.Bytes(), &a)
	return a, w.Code
}

func (s *viewerSite) ask(q pairs.Query) (pairs.Answer, int) {
	return askViewer(s.handler.Load().(http.Handler), "secret", q)
}

func likedVideos(a pairs.Answer) (videos []string) {
	for _, l := range a.Likes {
		videos = append(videos, l.Video)
	}
	return videos
}

// wantLiked checks the list of a viewer's likes, in any order.
func (s *viewerSite) wantLiked(viewer string, want ...string) {
	s.T.Helper()
	a, code := s.ask(pairs.Query{Viewer: viewer, Limit: pairs.MaxCheck})
	if got := slices.Sorted(slices.Values(likedVideos(a))); code != 200 || !slices.Equal(got, want) {
		s.T.Errorf("%s likes %v (status %d), want %v", viewer, got, code, want)
	}
}

// totals returns the totals of the running counts.
func (s *viewerSite) totals() map[string]int64 {
	totals := make(map[string]int64)
	s.Read(s.Cfg.Topics.Live, func(r *kgo.Record) {
		if c, err := likes.ParseRunningCounts(r.Value); err == nil {
			totals[string(c.Video)] = c.Total
		}
	})
	maps.DeleteFunc(totals, func(_ string, n int64) bool { return n == 0 })
	return totals
}

// wantPairs checks the totals, and the number of each video's pairs in the changelog.
func (s *viewerSite) wantPairs(want map[string]int64) {
	s.T.Helper()
	if got := s.totals(); !maps.Equal(got, want) {
		s.T.Errorf("the totals are %v, want %v", got, want)
	}
	rows, got := make(map[string]pairs.Row), make(map[string]int64)
	s.Read(pairs.DefaultPairs, func(r *kgo.Record) { rows[string(r.Key)], _ = pairs.ParseRow(r.Key, r.Value) })
	for _, r := range rows {
		if r.Exists && !r.IsTally() {
			got[r.Video]++
		}
	}
	if !maps.Equal(got, want) {
		s.T.Errorf("the pairs are %v, want %v", got, want)
	}
}

// wantHeld checks that VIEWER holds with a text, and that anonymous likes are counted meanwhile.
func (s *viewerSite) wantHeld(text string) {
	s.T.Helper()
	if got := s.parts.Of("viewer"); !strings.Contains(got, text) || !s.parts.Ready() {
		s.T.Errorf("VIEWER reports %q, and the rest is ready: %v; want %q and true", got, s.parts.Ready(), text)
	}
	before := s.totals()["anonymous"]
	s.Like("anonymous", 1)
	if got := s.totals()["anonymous"]; got != before+1 {
		s.T.Errorf("an anonymous like has changed the total from %d to %d", before, got)
	}
}
