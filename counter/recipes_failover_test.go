//go:build unix

package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/functions/api"
	gateway "distributed-counter/gateway/server"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
)

// Each case fails over to its own copy of one cluster, which lacks some of the last clicks.
func TestRecipeFailover(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	primary, o, sh := startStack(t), newOracle(t), newShell(t)
	o.furnish(primary)
	o.load(primary)()
	o.check(primary)
	copied, early := o.mark(), primary.mirrored()
	o.send(primary, click{http.MethodDelete, pair{viewer: "idle1"}})
	o.load(primary)()
	sh.run(primary, "counter backup likes.backup")             // it waits for all clicks so far
	o.send(primary, click{http.MethodPut, pair{"ann", "fox"}}) // no lagging topic has this one
	sh.run(primary, "counter backup likes.backup")
	late, backup := primary.mirrored(), "FILE="+filepath.Join(sh.dir, "likes.backup")
	primary.stop()

	steps, names := recipes(t, "reference/failover.md", "Fail over"), likes.DefaultTopics()
	for name, lags := range map[string]map[string]float64{
		"pairs lag": {pairs.DefaultPairs: 0.5, names.Changelog: 0.5},
		"totals lag": {
			names.Ingestion: 0.5, names.Changelog: 1, names.Aggregations[0]: 1, names.Aggregations[1]: 1, names.Aggregations[2]: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sh, standby := newShell(t), newStandby(t, primary, late.lagging(early, lags))
			standby.askForAdoption()
			sh.run(standby, steps[0])
			standby.startPrograms()
			repair := steps[1]
			if _, _, refusal := execute(t, standby.environ, "repair", "--dry-run"); strings.Contains(refusal, "--force") {
				repair = strings.Replace(repair, "repair", "repair --force", 1) // as the page says for a long lag
			}
			if out := sh.run(standby, repair); !strings.Contains(out, "This corrects") {
				t.Errorf("the repair has found nothing to correct:\n%s", out)
			}
			next := o.fork(copied, standby)
			stop := next.load(standby)
			sh.run(standby, steps[1])
			sh.refuses("has the file's likes already", standby, recipes(t, "backup.md", "Restore")[0], backup)
			stop()
			next.check(standby)
			standby.must(exitGood, "EXACT", "audit")
		})
	}
	t.Run("intents copied", func(t *testing.T) {
		t.Parallel()
		all := maps.Clone(late)
		all[pairs.DefaultIntents] = make([][]*kgo.Record, len(late[pairs.DefaultPairs]))
		all[pairs.DefaultIntents][0] = []*kgo.Record{{Topic: pairs.DefaultIntents, Key: []byte("ann"), Value: []byte("-fox")}}
		sh, standby := newShell(t), newStandby(t, primary, all)
		standby.askForAdoption()
		sh.refuses("is a copy too", standby, steps[0])
		admin := kadm.NewClient(kafkatest.NewClient(t, standby.kafka()...))
		if _, err := admin.DeleteTopic(t.Context(), pairs.DefaultIntents); err != nil {
			t.Fatal(err)
		}
		standby.askForAdoption()
		sh.run(standby, steps[0])
		standby.startPrograms()
		sh.run(standby, steps[1])
		o.branch(t).check(standby)
	})
	t.Run("pairs not copied", func(t *testing.T) {
		t.Parallel()
		others := maps.Clone(late)
		delete(others, pairs.DefaultPairs)
		sh, standby := newShell(t), newStandby(t, primary, others)
		standby.askForAdoption()
		if out := sh.run(standby, steps[0]); !strings.Contains(out, "counter restore --only-pairs") {
			t.Errorf("the adoption does not name the remedy:\n%s", out)
		}
		standby.startPrograms()
		sh.run(standby, recipes(t, "backup.md", "Restore only who likes what")[0], backup)
		next := o.branch(t)
		next.load(standby)()
		next.check(standby)
	})
}

// mirror holds committed records by topic and partition.
type mirror map[string][][]*kgo.Record

// mirrored reads the topics that the shipped configuration of MirrorMaker names.
func (r *running) mirrored() mirror {
	t := r.t
	config, err := os.ReadFile("../deploy/kafka/mirror-maker.properties")
	list := regexp.MustCompile(`\nprimary->standby.topics = (.*)`).FindSubmatch(config)
	if list == nil {
		t.Fatalf("MirrorMaker's configuration names no topics: %v", err)
	}
	wanted := regexp.MustCompile("^(" + strings.ReplaceAll(string(list[1]), ", ", "|") + ")$")
	admin := kadm.NewClient(kafkatest.NewClient(t, r.kafka()...))
	defer admin.Close()
	ends, err := admin.ListCommittedOffsets(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	m := mirror{}
	for topic, partitions := range ends {
		if !wanted.MatchString(topic) {
			continue
		}
		m[topic] = make([][]*kgo.Record, len(partitions))
		for p, end := range partitions {
			err := reader.All(t.Context(), nil, r.at.Kafka, reader.Range{Topic: topic, Partition: p, To: end.Offset},
				func(rec *kgo.Record) error { m[topic][p] = append(m[topic][p], rec); return nil })
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	return m
}

// lagging returns m without a fraction of each named topic's records since an earlier mirror. So a partition may end
// within a transaction.
func (m mirror) lagging(earlier mirror, lags map[string]float64) mirror {
	cut := mirror{}
	for topic, partitions := range m {
		for p, records := range partitions {
			lost := int(lags[topic] * float64(len(records)-len(earlier[topic][p])))
			cut[topic] = append(cut[topic], records[:len(records)-lost])
		}
	}
	return cut
}

// newStandby returns a cluster that has a mirror's records, and no programs yet.
func newStandby(t *testing.T, primary *running, m mirror) *running {
	kafka := kafkatest.Start(t)
	cl := kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	var copies []*kgo.Record
	for topic, partitions := range m {
		policy := "delete"
		if topic == pairs.DefaultPairs || topic == likes.DefaultTopics().Changelog {
			policy = "compact"
		}
		if err := kafka.CreateTopic(topic, int32(len(partitions)), map[string]string{"cleanup.policy": policy}); err != nil {
			t.Fatal(err)
		}
		for _, r := range slices.Concat(partitions...) {
			copies = append(copies, &kgo.Record{
				Topic: topic, Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp,
			})
		}
	}
	kafkatest.Produce(t, cl, copies...)
	brokers := kafka.ListenAddrs()
	return &running{t: t, at: stack.Place{Kafka: brokers}, environ: slices.Concat(primary.environ, []string{
		"KAFKA_BROKERS=" + brokers[0], "COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_PEER_ADDR=off",
		"COUNTER_STORE=memory", "COUNTER_DATA_DIR=" + t.TempDir(),
	})}
}

// runPrograms runs a processor until ctx ends or it fails, and beside it whatever more starts.
func (r *running) runPrograms(ctx context.Context, more func(context.Context, *process.Process) error) error {
	s, _, err := settings.Load(r.environ)
	if err != nil {
		return err
	}
	s.Viewers.Standalone, s.Viewers.Secret = true, strings.Repeat("s", 32)
	s.TrialAsked = true // the test may name any viewer
	s.Replication, s.ShortInterval = 1, 0
	log := slog.New(slog.NewTextHandler(r.t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	return fleettest.RunProcessor(ctx, s, log, more)
}

// askForAdoption starts a processor, which must refuse the copies.
func (r *running) askForAdoption() {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	err := r.runPrograms(ctx, func(context.Context, *process.Process) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "run counter adopt") {
		r.t.Fatalf("the processor ended with %v, want it to ask for counter adopt", err)
	}
}

// startPrograms starts a processor, an API and a gateway, and waits until the processor has its partitions.
func (r *running) startPrograms() {
	r.t.Helper()
	listen := func(addr *string) net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			r.t.Fatal(err)
		}
		*addr = l.Addr().String()
		return l
	}
	onAPI, onPage := listen(&r.at.API), listen(&r.at.Page)
	serve := func(ctx context.Context, p *process.Process) error {
		cfg, err := api.ConfigFrom(p.Settings, p.Log)
		if err != nil {
			return err
		}
		cfg.Kafka, cfg.Registerer = p.Kafka, p.Registry
		writes, err := api.New(cfg)
		if err != nil {
			return err
		}
		defer writes.Close()
		reads := gateway.ConfigFrom(p)
		reads.Listener = onPage
		parts, ctx := errgroup.WithContext(ctx)
		parts.Go(func() error { return writes.Serve(ctx, onAPI) })
		parts.Go(func() error { return gateway.Run(ctx, reads) })
		return parts.Wait()
	}
	var programs sync.WaitGroup
	programs.Go(func() {
		if err := r.runPrograms(r.t.Context(), serve); err != nil {
			r.t.Errorf("the programs stopped with an error: %v", err)
		}
	})
	r.t.Cleanup(programs.Wait)
	r.eventually("counter status finds no problem but lost pairs", func() bool {
		var got struct{ Problems []struct{ Remedy string } }
		status, out, _ := execute(r.t, r.environ, "status", "-o", "json")
		return status == exitGood || json.Unmarshal([]byte(out), &got) == nil &&
			len(got.Problems) == 1 && strings.Contains(got.Problems[0].Remedy, "--only-pairs")
	})
}
