package pipeline_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// If a topic keeps the producers' timestamps, Kafka uses them to decide which records to
// delete. So the topic must refuse very old likes, which could be deleted before they
// are counted.
func TestRetentionLeavesTimeToCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.CreateTime = true
		created := make(map[string]string)
		kafka.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
			kafka.KeepControl()
			if topic := r.(*kmsg.CreateTopicsRequest).Topics[0]; topic.Topic == cfg.Topics.Ingestion {
				for _, c := range topic.Configs {
					created[c.Name] = *c.Value
				}
			}
			return nil, nil, false
		})
		if err := pipelinetest.RunFor(t, cfg, 10*time.Second); err != nil {
			t.Fatal(err)
		}
		if created["retention.ms"] != "631152000000" || created["message.timestamp.before.max.ms"] != "599184000000" {
			t.Errorf("the ingestion topic has the settings %v, want it to refuse likes that are about to expire", created)
		}
	})
}

// refuse makes a cluster reject the creation of each topic for which the given function returns true. The cluster
// reports a policy violation, with the given text as the reason.
func refuse(cluster *kafkatest.Cluster, text string, bad func(kmsg.CreateTopicsRequestTopic) bool) {
	cluster.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		req := r.(*kmsg.CreateTopicsRequest)
		if !bad(req.Topics[0]) {
			return nil, nil, false
		}
		resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
		refused := kmsg.NewCreateTopicsResponseTopic()
		refused.Topic, refused.ErrorCode, refused.ErrorMessage = req.Topics[0].Topic, kerr.PolicyViolation.Code, &text
		resp.Topics = append(resp.Topics, refused)
		return resp, nil, true
	})
}

// Some managed clusters refuse settings that only make topics cheaper.
// Then the processor creates its topics without these settings.
func TestTopicsWithoutWhatAPolicyRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		refuse(kafka, "segment.bytes must be at least 52428800 here, ask platform-team", func(topic kmsg.CreateTopicsRequestTopic) bool {
			for _, c := range topic.Configs {
				if c.Name == "segment.bytes" && len(*c.Value) < len("52428800") {
					return true
				}
			}
			return false
		})
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		if !health.Ready() {
			t.Errorf("not ready: %v", health)
		}
		if n := log.With("segment.bytes must be at least 52428800 here"); n != 1 {
			t.Errorf("%d log lines have the broker's reason, want one, for the positions topic: %s", n, log.All())
		}
		stop()
	})
}

// If a policy permanently refuses a topic, the error contains the broker's message. The ingestion topic is not created,
// so no like is accepted.
func TestTopicThatAPolicyRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
		refuse(kafka, "names begin with a team", func(topic kmsg.CreateTopicsRequestTopic) bool { return topic.Topic == cfg.Topics.Aggregations[2] })
		if err := pipelinetest.RunFor(t, cfg, time.Minute); err != nil {
			t.Fatal(err)
		}
		if why := health.Of("kafka"); !strings.Contains(why, "create topic video_aggregations_10: POLICY_VIOLATION") || !strings.Contains(why, "names begin with a team") || log.With("names begin with a team") != 1 {
			t.Errorf("health of kafka is %q, want the topic and the reason (also in the log): %s", why, log.All())
		}
		listed, err := kadm.NewClient(kafka.Client()).ListTopics(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if listed.Has(cfg.Topics.Ingestion) {
			t.Error("the ingestion topic was created, so it accepts likes that no processor can count")
		}
	})
}

// Brokers may start up to a minute after a processor. If they take longer, the
// processor ends with an error that names the remedy.
func TestBrokersThatComeLate(t *testing.T) {
	for _, late := range []time.Duration{30 * time.Second, time.Hour} {
		t.Run(late.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				health, log := new(pipelinetest.Health), pipelinetest.WatchWarnings(&cfg)
				cfg.Health, cfg.Replication = health, 3
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				done := make(chan error, 1)
				go func() { done <- pipeline.Run(ctx, cfg) }()
				time.Sleep(min(late, 50*time.Second))
				if why := health.Of("kafka"); !strings.Contains(why, "waiting for more brokers") || log.With("waiting for more brokers") != 1 {
					t.Errorf("health of kafka is %q, want it and the log to mention the wait: %s", why, log.All())
				}
				if late > time.Minute {
					if err := <-done; err == nil || !strings.Contains(err.Error(), "fewer brokers than COUNTER_REPLICATION=3") {
						t.Errorf("Run returned %v, want an error that names COUNTER_REPLICATION", err)
					}
					return
				}
				for _, port := range []int{9093, 9094} {
					if _, _, err := kafka.AddNode(-1, port); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(20 * time.Second)
				if !health.Ready() {
					t.Errorf("not ready: %v", health)
				}
				stop()
				if err := <-done; err != nil {
					t.Fatal(err)
				}
			})
		})
	}
}

// A managed cluster refuses some settings. Topics are created with all others, and a value of the cluster's own that
// guarantees less is reported.
func TestTopicsKeepTheSettingsThatAreAllowed(t *testing.T) {
	serverless := []string{"cleanup.policy", "compression.type", "max.message.bytes", "message.timestamp.difference.max.ms",
		"message.timestamp.type", "retention.bytes", "retention.ms"}
	for name, tt := range map[string]struct {
		allowed func(key string) bool
		weaker  int // how many topics are left with kfake's min.insync.replicas of 1
	}{
		"MSK Serverless": {func(key string) bool { return slices.Contains(serverless, key) }, 9},
		"no elections":   {func(key string) bool { return key != "unclean.leader.election.enable" }, 0},
		"no segments":    {func(key string) bool { return key != "segment.bytes" }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				for _, port := range []int{9093, 9094} {
					if _, _, err := kafka.AddNode(-1, port); err != nil {
						t.Fatal(err)
					}
				}
				log := pipelinetest.WatchWarnings(&cfg)
				cfg.Replication = 3
				refuse(kafka, "not allowed", func(topic kmsg.CreateTopicsRequestTopic) bool {
					return slices.ContainsFunc(topic.Configs, func(c kmsg.CreateTopicsRequestTopicConfig) bool { return !tt.allowed(c.Name) })
				})
				if err := pipelinetest.RunFor(t, cfg, 3*time.Second); err != nil {
					t.Fatal(err)
				}
				configs, err := kadm.NewClient(kafka.Client()).DescribeTopicConfigs(t.Context(), cfg.Topics.Live, cfg.Topics.Ingestion)
				if err != nil || configs[0].Err != nil || configs[1].Err != nil {
					t.Fatalf("describe the topics: %+v, %v: %s", configs, err, log.All())
				}
				live, _ := configs.On(cfg.Topics.Live, nil)
				for key, value := range map[string]string{"cleanup.policy": "compact", "segment.ms": "86400000",
					"unclean.leader.election.enable": "false", "min.insync.replicas": "2"} {
					has := slices.ContainsFunc(live.Configs, func(c kadm.Config) bool { return c.Key == key && c.MaybeValue() == value })
					if has != tt.allowed(key) {
						t.Errorf("the topic has %s=%s: %v", key, value, has)
					}
				}
				if got := log.With("--add-config min.insync.replicas=2"); got != tt.weaker {
					t.Errorf("%d warnings of min.insync.replicas, want %d: %s", got, tt.weaker, log.All())
				}
			})
		})
	}
}

// A topic of an earlier release keeps markers for ten minutes, and allows unclean elections. The processor works, and
// logs the remedies if the topic has several copies, whatever COUNTER_REPLICATION is.
func TestTopicThatEndangersItsReplicas(t *testing.T) {
	for copies, want := range map[int16]int{1: 0, 3: 1} {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t, kfake.Ports(9092, 9093, 9094))
			log := pipelinetest.WatchWarnings(&cfg)
			config := pipelinetest.TopicConfig("cleanup.policy", "compact", "delete.retention.ms", "600000", "unclean.leader.election.enable", "true")
			if _, err := kadm.NewClient(kafka.Client()).CreateTopic(t.Context(), 3, copies, config, cfg.Topics.Live); err != nil {
				t.Fatal(err)
			}
			if err := pipelinetest.RunFor(t, cfg, 70*time.Second); err != nil {
				t.Fatal(err)
			}
			for _, remedy := range []string{"delete.retention.ms=86400000", "unclean.leader.election.enable=false"} {
				if got := log.With("--add-config " + remedy); got != want {
					t.Errorf("%d copies: %d lines with %s, want %d: %s", copies, got, remedy, want, log.All())
				}
			}
		})
	}
}

func TestCopiesOfNewTopics(t *testing.T) {
	for _, tt := range []struct {
		brokers, setting, copies int
		inSync                   string
	}{{1, 0, 1, "1"}, {2, 0, 2, "1"}, {3, 0, 3, "2"}, {4, 0, 3, "2"}, {3, 1, 1, "1"}} {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t, kfake.Ports([]int{9092, 9093, 9094, 9095}[:tt.brokers]...))
			cfg.Replication = tt.setting
			if err := pipelinetest.RunFor(t, cfg, time.Second); err != nil {
				t.Fatal(err)
			}
			admin := kadm.NewClient(kafka.Client())
			listed, _ := admin.ListTopics(t.Context())
			configs, err := admin.DescribeTopicConfigs(t.Context(), listed.Names()...)
			if err != nil || !listed.Has(cfg.Topics.Ingestion) {
				t.Fatalf("%+v: the topics are %v, %v", tt, listed.Names(), err)
			}
			for _, topic := range configs {
				flushes := slices.ContainsFunc(topic.Configs, func(c kadm.Config) bool { return c.Key == "flush.messages" })
				if flushes != (topic.Name == cfg.Topics.Ingestion && tt.copies < 3) {
					t.Errorf("%+v: %s has flush.messages: %v", tt, topic.Name, flushes)
				}
				i := slices.IndexFunc(topic.Configs, func(c kadm.Config) bool { return c.Key == "min.insync.replicas" })
				if copies, inSync := listed[topic.Name].Partitions.NumReplicas(), topic.Configs[i].MaybeValue(); copies != tt.copies || inSync != tt.inSync {
					t.Errorf("%+v: %s has %d copies, and needs %s in sync", tt, topic.Name, copies, inSync)
				}
			}
		})
	}
}
