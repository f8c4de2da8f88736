package pipeline_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// If an existing topic has unsuitable partitions or settings, the processor refuses to start, with an error that states
// what to do.
func TestTopicsThatDoNotFit(t *testing.T) {
	topics := likes.DefaultTopics()
	for _, tc := range []struct {
		name       string
		topic      string
		partitions int32
		config     map[string]string
		want       string
	}{
		{"partitions", topics.Repartition, 5, map[string]string{"retention.ms": "-1"},
			"topic video_clicks_partitioned has 5 partitions, expected 3: set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=5"},
		{"policy", topics.Live, 3, map[string]string{"cleanup.policy": "delete"},
			"topic video_likes_live has cleanup.policy=delete, expected compact, without which counts would be lost: run kafka-configs.sh --bootstrap-server localhost:9092 --alter --entity-type topics --entity-name video_likes_live --add-config cleanup.policy=compact, or set VIDEO_LIKES_LIVE_TOPIC_NAME to another topic"},
		{"unpublished sums would be deleted", topics.Repartition, 3, map[string]string{"retention.ms": "900000"},
			"topic video_clicks_partitioned has retention.ms=900000, expected -1, without which counts would be lost: run kafka-configs.sh --bootstrap-server localhost:9092 --alter --entity-type topics --entity-name video_clicks_partitioned --add-config retention.ms=-1, or set VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME to another topic"},
		{"positions would be deleted", topics.Positions, 3, map[string]string{"retention.ms": "-1", "retention.bytes": "1000"},
			"topic video_clicks_ingestion-positions has retention.bytes=1000, expected -1, without which counts would be lost: run kafka-configs.sh --bootstrap-server localhost:9092 --alter --entity-type topics --entity-name video_clicks_ingestion-positions --add-config retention.bytes=-1, or set VIDEO_EVENTS_INGESTION_TOPIC_NAME to another topic"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				cl := kafka.Client()
				config := make(map[string]*string)
				for k, v := range tc.config {
					config[k] = &v
				}
				if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), tc.partitions, 1, config, tc.topic); err != nil {
					t.Fatal(err)
				}
				if err := pipelinetest.RunFor(t, cfg, 10*time.Second); err == nil || err.Error() != tc.want {
					t.Errorf("got %v, want %q", err, tc.want)
				}
			})
		})
	}
}

// A topic with fewer copies than COUNTER_REPLICATION requires is used, with a warning.
func TestTopicsWithFewCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t, kfake.Ports(9092, 9093, 9094))
		cl := kafka.Client()
		if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), 3, 1, nil, cfg.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		log := pipelinetest.WatchWarnings(&cfg)
		cfg.Replication = 3
		if err := pipelinetest.RunFor(t, cfg, 10*time.Second); err != nil {
			t.Fatal(err)
		}
		var warned []string
		for line := range strings.Lines(log.All()) {
			if strings.Contains(line, "copies") {
				warned = append(warned, line)
			}
		}
		if len(warned) != 1 || !strings.Contains(warned[0], "topic=video_clicks_ingestion copies=1 expected=3") {
			t.Errorf("warnings %q, want one, about the ingestion topic", warned)
		}
		if strings.Contains(log.All(), "min.insync.replicas") {
			t.Errorf("the log advises a setting that would stop all writes: %s", log.All())
		}
	})
}

// A processor that waits for Kafka logs one line about the wait. It logs another line if the reason for the wait
// changes.
func TestWaitingIsLoggedOncePerReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "stranger", "stranger"))
		came := time.Now().Add(time.Minute)
		cfg.Client = []kgo.Opt{pipelinetest.Login("stranger"), kgo.Dialer(func(ctx context.Context, proto, addr string) (net.Conn, error) {
			if time.Now().Before(came) {
				return nil, errors.New("no route")
			}
			return kafka.Net.DialContext(ctx, proto, addr)
		})}
		log := new(pipelinetest.Log)
		cfg.Log = slog.New(slog.NewTextHandler(log, nil))
		if err := pipelinetest.RunFor(t, cfg, 3*time.Minute); err != nil {
			t.Fatal(err)
		}
		if all, one, two := log.With(""), log.With("no route"), log.With("TOPIC_AUTHORIZATION_FAILED"); all != 2 || one != 1 || two != 1 {
			t.Errorf("%d lines, of which %d about no route and %d about a missing permission; want 2, 1, 1: %s", all, one, two, log.All())
		}
	})
}

// Processors delete the records of likes, batches and positions. Those three topics grow for as long as the brokers
// refuse that.
func TestDeletionThatKeepsFailing(t *testing.T) {
	race.SkipSlow(t)
	for failures, warnings := range map[int]int{3: 0, 1000: 3} {
		synctest.Test(t, func(t *testing.T) {
			s := pipelinetest.NewStorage(t)
			s.Cfg.IngestionPartitions, s.Cfg.RepartitionPartitions = 1, 1
			s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DeleteRecords}, Err: kerr.PolicyViolation, Count: failures})
			s.Start()
			for range 8 {
				s.Like("cat", 1)
				time.Sleep(time.Minute)
			}
			s.WantLine("only grows", warnings)
			s.Want("cat", 8)
		})
	}
}
