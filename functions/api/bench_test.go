package api_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
)

// BenchmarkLike measures the time and the memory that a like costs the API and the broker together.
func BenchmarkLike(b *testing.B) {
	kafka := broker(b, kfake.BlackholeProduce())
	cfg, _, viewer := credentials(b)
	a := newAPI(b, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs(), Auth: cfg})
	cfg.Tickets = testTickets
	guarded := newAPI(b, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs(), Auth: cfg})
	ticket := ticketFor(auth.LikeAndSee, cat)
	for _, bc := range []struct {
		name, target, body string
		headers            []string
		likes              int // per request
	}{
		{"keyless", "/dev/videos/" + cat + "/likes", "{}", nil, 1},
		{"keyed", "/dev/videos/" + cat + "/likes", "{}", []string{"Idempotency-Key", `"8e03978e-40d5-43e8-bc93-6894a57f9324"`}, 1},
		{"token", "/dev/videos/" + cat + "/likes", "{}", []string{"Authorization", viewer}, 1},
		{"ticket", "/dev/videos/" + cat + "/likes?ticket=" + ticket, "{}", nil, 1},
		{"batch", "/dev/likes", batchOf(500), nil, 500},
	} {
		b.Run(bc.name, func(b *testing.B) {
			a := a
			if bc.name == "ticket" {
				a = guarded
			}
			b.ReportAllocs()
			b.SetParallelism(64 / bc.likes * 4)
			b.RunParallel(func(pb *testing.PB) {
				for i := 0; pb.Next(); i++ {
					if i%bc.likes != 0 {
						continue
					}
					if w := serve(a, request(http.MethodPost, bc.target, bc.body, bc.headers...)); w.Code != 200 {
						b.Error(w.Code, strings.TrimSpace(w.Body.String()))
					}
				}
			})
		})
	}
}
