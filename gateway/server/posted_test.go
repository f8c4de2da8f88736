package server_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// post opens a stream with POST. A body is sent in chunks.
func (r *replica) post(path string, body io.Reader) *stream {
	r.w.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://gateway"+path, body)
	if err != nil {
		r.w.Fatal(err)
	}
	if body != nil {
		req.ContentLength = -1
		req.TransferEncoding = []string{"chunked"}
	}
	resp, err := r.http.Do(req)
	if err != nil {
		r.w.Fatal(err)
	}
	s := &stream{w: r.w, resp: resp, close: cancel, done: make(chan struct{})}
	go s.read()
	return s
}

// Each stream also answers POST, and ends when its client leaves, even if a proxy has sent the empty body in chunks.
func TestPostedStreams(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		w.running("cat", 5, 45)
		time.Sleep(time.Second)
		for path, event := range map[string]string{
			"/totals/stream?ids=cat":       "event: totals",
			"/videos/likes/stream?ids=cat": "event: live_counts",
			"/videos/trending/stream":      "event: trending",
		} {
			for _, body := range []io.Reader{nil, strings.NewReader("")} {
				s := g.post(path, body)
				time.Sleep(time.Second)
				s.expect("retry: ", "event: feed_state", event)
				time.Sleep(15 * time.Second) // longer than a body may take
				if got := g.metric("likes_gateway_event_streams", ""); got != 1 {
					t.Errorf("%s: %v streams, want 1", path, got)
				}
				s.close()
				<-s.done
				time.Sleep(time.Second)
				if got := g.metric("likes_gateway_event_streams", ""); got != 0 {
					t.Errorf("%s: %v streams after the client has left, want none", path, got)
				}
			}
			s := g.post(path, strings.NewReader("ids=cat"))
			if s.resp.StatusCode != http.StatusBadRequest {
				t.Errorf("%s with a body: got %d, want 400", path, s.resp.StatusCode)
			}
			s.close()
			<-s.done
		}
	})
}
