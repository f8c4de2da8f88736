package pipeline_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// A processor uses an existing topic even if its settings are weaker than expected. Each difference is logged once,
// with the command that fixes it. Stronger settings are not reported.
func TestWeakerSettingsOfTopics(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		name   string
		topic  string
		config map[string]*string
		want   []string // each text must appear in exactly one log line
	}{
		{"weaker settings", likes.DefaultTopics().Ingestion, pipelinetest.TopicConfig("retention.ms", "900000"), []string{
			"kafka-configs.sh --bootstrap-server localhost:9092 --alter --entity-type topics --entity-name video_clicks_ingestion --add-config retention.ms=631152000000",
			"setting=message.timestamp.type value=CreateTime expected=LogAppendTime",
		}},
		{"the size limit of the dead-letter topic is too low", likes.DefaultTopics().Dead,
			pipelinetest.TopicConfig("retention.ms", "-1", "max.message.bytes", "1048588"), []string{"setting=max.message.bytes"}},
		{"stronger settings", likes.DefaultTopics().Ingestion, pipelinetest.TopicConfig("retention.ms", "-1", "message.timestamp.type", "LogAppendTime", "max.message.bytes", "9000000"), nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				log := pipelinetest.WatchWarnings(&cfg)
				if _, err := kadm.NewClient(kafka.Client()).CreateTopic(t.Context(), 3, 1, tc.config, tc.topic); err != nil {
					t.Fatal(err)
				}
				if err := pipelinetest.RunFor(t, cfg, 5*time.Minute); err != nil {
					t.Fatal(err)
				}
				if got := log.With("--add-config"); got != len(tc.want) {
					t.Errorf("%d warnings, want %d", got, len(tc.want))
				}
				for _, want := range tc.want {
					if log.With(want) != 1 {
						t.Errorf("want one line with %s in the log: %s", want, log.All())
					}
				}
			})
		})
	}
}

// A topic has three copies, but its settings let Kafka acknowledge a like that
// only one broker has. The processor logs this, with the command that fixes it.
func TestLikesInASingleCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t, kfake.Ports(9092, 9093, 9094))
		cfg.Replication = 3
		log := pipelinetest.WatchWarnings(&cfg)
		if _, err := kadm.NewClient(kafka.Client()).CreateTopic(t.Context(), 3, 3, pipelinetest.TopicConfig("min.insync.replicas", "1"), cfg.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		if err := pipelinetest.RunFor(t, cfg, 10*time.Second); err != nil {
			t.Fatal(err)
		}
		if log.With("--entity-name video_clicks_ingestion --add-config min.insync.replicas=2") != 1 {
			t.Errorf("want one line about min.insync.replicas in the log: %s", log.All())
		}
	})
}

// A processor divides its memory by the configured number of partitions. If the ingestion topic has more
// partitions, the processor may exceed its memory budget, and the log names the remedy.
func TestMorePartitionsThanTheSetting(t *testing.T) {
	for partitions, want := range map[int32]int{3: 0, 4: 1} {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t)
			log := pipelinetest.WatchWarnings(&cfg)
			if _, err := kadm.NewClient(kafka.Client()).CreateTopic(t.Context(), partitions, 1, nil, cfg.Topics.Ingestion); err != nil {
				t.Fatal(err)
			}
			if err := pipelinetest.RunFor(t, cfg, 10*time.Second); err != nil {
				t.Fatal(err)
			}
			if got := log.With("set VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS"); got != want {
				t.Errorf("%d partitions: %d lines name the setting, want %d", partitions, got, want)
			}
		})
	}
}

// During a resize, a starting processor creates no topics, and returns an error that names the command "counter
// resize". A processor that is still running when the resize begins exits with such an error, too.
func TestNoStartDuringAResize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		admin := kadm.NewClient(kafka.Client())
		begin := func() {
			if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, cfg.Topics.Resize); err != nil {
				t.Fatal(err)
			}
		}
		begin()
		if err := pipeline.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "counter resize --partitions N") {
			t.Errorf("got %v, want an error that names the command", err)
		}
		if listed, err := admin.ListTopics(t.Context()); err != nil || len(listed) != 1 {
			t.Errorf("Kafka has the topics %v (error: %v), want only the topic that the test created",
				listed.Names(), err)
		}
		if _, err := admin.DeleteTopic(t.Context(), cfg.Topics.Resize); err != nil {
			t.Fatal(err)
		}
		done := make(chan error, 1)
		cfg.Metrics = prometheus.NewRegistry()
		go func() { done <- pipeline.Run(t.Context(), cfg) }()
		time.Sleep(10 * time.Second)
		begin()
		time.Sleep(10 * time.Second)
		select {
		case err := <-done:
			if err == nil || !strings.Contains(err.Error(), "counter resize") {
				t.Errorf("the running processor ended with %v, want an error that names the command", err)
			}
		default:
			t.Fatal("the running processor has not ended")
		}
	})
}

// If a topic is changed so that Kafka may delete likes before they are counted,
// the processor reports the change before likes are lost.
func TestTopicThatIsChangedWhileRunning(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		admin := kadm.NewClient(kafka.Client())
		retain := func(value string) {
			t.Helper()
			change := kadm.AlterConfig{Name: "retention.ms", Value: &value}
			if _, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{change}, cfg.Topics.Repartition); err != nil {
				t.Fatal(err)
			}
			time.Sleep(3 * time.Minute)
		}
		retain("604800000")
		if why := health.Of("topics"); !strings.Contains(why, "--add-config retention.ms=-1") {
			t.Errorf("the health report for topics is %q, want it to contain the remedy", why)
		}
		if n := log.With("counts could be lost"); n != 1 {
			t.Errorf("%d log lines about the change, want 1: %s", n, log.All())
		}
		retain("-1")
		if why := health.Of("topics"); why != "" {
			t.Errorf("topics are not ready after the remedy: %s", why)
		}
		stop()
	})
}

// Partitions that are added to the repartition topic cannot be removed. The processor leaves them empty and continues
// to count, even after the next start. If Config.RepartitionPartitions is raised to the new number of partitions,
// the processor refuses to start, and its error advises going back to the old number.
func TestPartitionsThatWereAdded(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		admin := kadm.NewClient(kafka.Client())
		run := func(during func()) error {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			cfg.Metrics = prometheus.NewRegistry()
			done := make(chan error, 1)
			go func() { done <- pipeline.Run(ctx, cfg) }()
			select {
			case err := <-done:
				return err
			case <-time.After(10 * time.Second):
			}
			during()
			for range 120 {
				time.Sleep(time.Second)
				if !health.Ready() {
					t.Fatalf("not ready: %v", health)
				}
			}
			stop()
			return <-done
		}
		if err := run(func() {
			if _, err := admin.UpdatePartitions(t.Context(), 6, cfg.Topics.Repartition); err != nil {
				t.Fatal(err)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if err := run(func() {}); err != nil {
			t.Fatal(err)
		}
		if log.With("stay empty") != 1 || log.With("interrupted") != 0 {
			t.Errorf("want one log line with \"stay empty\", and none with \"interrupted\": %s", log.All())
		}
		cfg.RepartitionPartitions = 6
		want := "topics video_clicks_partitioned and video_clicks_partitioned-changelog have 6 and 3 partitions, so counts are kept in 3, but VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS is 6: set it to 3, or move the counts: counter resize --partitions 6"
		if err := run(func() {}); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	})
}

// If several topics are wrong, one error names all of them, each with its remedy.
func TestOneErrorNamesAllWrongTopics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		admin := kadm.NewClient(kafka.Client())
		for topic, partitions := range map[string]int32{cfg.Topics.Repartition: 5, cfg.Topics.Positions: 3} {
			if _, err := admin.CreateTopic(t.Context(), partitions, 1, pipelinetest.TopicConfig("retention.ms", "900000"), topic); err != nil {
				t.Fatal(err)
			}
		}
		err := pipelinetest.RunFor(t, cfg, 10*time.Second)
		for _, want := range []string{
			"set VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=5",
			cfg.Topics.Repartition + " --add-config retention.ms=-1",
			cfg.Topics.Positions + " --add-config retention.ms=-1",
		} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want an error with %q", err, want)
			}
		}
	})
}

// An existing topic may have a longer retention or more copies than the processor's settings ask for. These settings
// then have no effect, and the log names them.
func TestIgnoredSettingsAreNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t, kfake.Ports(9092, 9093))
		log := new(pipelinetest.Log)
		cfg.Log = slog.New(slog.NewTextHandler(log, nil))
		forever := pipelinetest.TopicConfig("retention.ms", "-1")
		_, err := kadm.NewClient(kafka.Client()).CreateTopic(t.Context(), 3, 2, forever, cfg.Topics.Ingestion)
		if err != nil {
			t.Fatal(err)
		}
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(5 * time.Second)
		for _, setting := range []string{"COUNTER_INGESTION_RETENTION", "COUNTER_REPLICATION"} {
			if log.With("setting="+setting) != 1 {
				t.Errorf("want one line with %s in the log: %s", setting, log.All())
			}
		}
	})
}
