package owners

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"distributed-counter/internal/format/pairs"
)

// BenchmarkTransport asks about 30 videos over loopback, in lines and by HTTP. With -cpu 1, its time is the CPU time of
// both sides.
func BenchmarkTransport(b *testing.B) {
	q := pairs.Query{Viewer: "0a1b2c3d-4e5f-6071-8293-a4b5c6d7e8f9"}
	for i := range 30 {
		q.Videos = append(q.Videos, fmt.Sprintf("93f98662-8907-4f43-bb4c-%012d", i))
	}
	processor := httptest.NewServer(new(echo))
	defer processor.Close()
	for _, protocol := range []string{"lines", "http"} {
		b.Run(protocol, func(b *testing.B) {
			t := newTransport(Config{})
			defer t.closeIdle()
			t.plain.Store(protocol == "http")
			for b.Loop() {
				ctx, cancel := context.WithTimeout(b.Context(), attemptTimeout)
				status, _, err := t.send(ctx, processor.Listener.Addr().String(), q)
				if cancel(); err != nil || status != http.StatusOK {
					b.Fatal(status, err)
				}
			}
		})
	}
}
