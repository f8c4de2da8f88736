package server_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/test/fleettest/drill"
	"distributed-counter/test/gatewaytest"
)

func TestOutagesOfKafka(t *testing.T) {
	drill.Run(t, func(s *drill.Site) drill.Program {
		s.CreateCounts()
		r := &replica{w: &world{T: s.T}}
		var ids []string
		return drill.Program{
			Run: func(ctx context.Context) error {
				r.net = sockettest.Listen()
				r.http = r.net.HTTP()
				defer r.http.CloseIdleConnections()
				return gatewaytest.Run(ctx, server.Config{
					Listener: r.net, Brokers: s.Brokers, Kafka: s.Options, Pane: pane, CommitInterval: time.Second,
					Metrics: s.Metrics, Health: s.Health.Check("gateway"), Log: s.Log,
				})
			},
			Like: func(n int) {
				s.Publish(n)
				ids = append(ids, drill.Video(n))
			},
			Counted: func() (videos []string) {
				_, body := r.get(http.MethodGet, "/totals?ids="+strings.Join(ids, ","))
				for video, total := range decode[struct{ Totals map[string]int }](r.w, body).Totals {
					videos = append(videos, slices.Repeat([]string{video}, total)...)
				}
				return videos
			},
			Signs: func() map[string]bool {
				return map[string]bool{
					"health":              s.Complains(),
					"GatewayWithoutKafka": s.Gauge("likes_gateway_kafka_up") == 0,
					"GatewayStale":        s.Gauge("likes_gateway_staleness_seconds") > 5,
				}
			},
		}
	})
}
