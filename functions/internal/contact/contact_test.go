package contact_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/contact"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/test/apitest"
	"distributed-counter/test/fleettest/drill"
)

func TestMain(m *testing.M) { faketime.Main(m) }

func TestOutagesOfKafka(t *testing.T) {
	drill.Run(t, func(s *drill.Site) drill.Program {
		s.Create(s.Topics.Ingestion)
		srv := &server{Site: s, attempts: make(map[string]int)}
		return drill.Program{Run: srv.run, Like: srv.like, Counted: srv.counted, Signs: func() map[string]bool {
			return map[string]bool{"health": s.Complains(), "APIWithoutKafka": s.Gauge("likes_api_kafka_up") == 0}
		}}
	})
}

// server is an API with a client, which repeats each like with its key until that is accepted.
type server struct {
	*drill.Site
	api      *api.API
	refused  []string
	attempts map[string]int
}

func (s *server) run(ctx context.Context) (err error) {
	cfg := api.Config{Brokers: s.Brokers, Kafka: s.Options, Topic: s.Topics.Ingestion, Registerer: s.Metrics, Log: s.Log}
	s.api, err = apitest.New(cfg)
	if err != nil {
		return err
	}
	defer s.api.Close()
	contact.Watch(ctx, s.api, cfg, s.Health.Check("api"))
	return nil
}

func (s *server) like(n int) {
	if video := drill.Video(n); !s.send(video) {
		s.refused = append(s.refused, video)
	}
}

func (s *server) send(video string) (accepted bool) {
	s.attempts[video]++
	request := httptest.NewRequestWithContext(s.Context(), http.MethodPost, "/videos/"+video+"/likes", nil)
	request.Header.Set("Idempotency-Key", "key-of-"+video)
	answer := httptest.NewRecorder()
	s.api.ServeHTTP(answer, request)
	if answer.Code != http.StatusOK && answer.Code != http.StatusServiceUnavailable {
		s.Errorf("like %s: %d %s, want 200 or 503", video, answer.Code, answer.Body)
	}
	return answer.Code == http.StatusOK
}

// counted returns the accepted likes in Kafka. Each attempt may have left a record, and processors count the first.
func (s *server) counted() (videos []string) {
	s.refused = slices.DeleteFunc(s.refused, s.send)
	reader := s.Kafka.Client(kgo.ConsumeTopics(s.Topics.Ingestion), kafkatest.ShortFetches())
	defer reader.Close()
	stored := make(map[string]int)
	kafkatest.Poll(s.T, reader, time.Second/2, func(r *kgo.Record) { stored[string(r.Value)]++ })
	for video, n := range stored {
		if n > s.attempts[video] {
			s.Errorf("%s has %d records from %d requests", video, n, s.attempts[video])
		}
		if !slices.Contains(s.refused, video) {
			videos = append(videos, video)
		}
	}
	return videos
}

// Before a processor has created the topic, Kafka is not away.
func TestMissingTopicIsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := kafkatest.StartInMemory(t)
		s := &server{Site: &drill.Site{
			T: t, Topics: likes.DefaultTopics(), Brokers: kafka.ListenAddrs(), Options: kafka.ClientOptions(),
			Health: new(admin.Health), Metrics: prometheus.NewRegistry(),
		}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		s.Must(s.run(ctx))
		if s.Complains() || s.Gauge("likes_api_kafka_up") != 1 {
			t.Errorf("the API reports an outage: %+v", s.Health.Report())
		}
	})
}
