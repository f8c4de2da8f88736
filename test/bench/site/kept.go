package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

const (
	loneLikes = 100
	lonePause = 2 * time.Second // longer than a commit interval, and than a pane of COUNTER_PANE=1s
)

// lasting are the topics that keep a record of each video or pair for good.
var lasting = []string{topics.Live, topics.Changelog, pairs.DefaultPairs}

// kept prints the bytes that stay in Kafka after compaction: for a like of a new video that comes alone, and for an
// imported video. The first site must be parts.
func (b *bench) kept(ctx context.Context, name string) error {
	if err := b.compactAtOnce(ctx); err != nil {
		return err
	}
	s := b.sites[0]
	err := b.printGrowth(ctx, name+"/of=lone-like", loneLikes, func() error {
		_, err := paced(loneLikes*lonePause, lonePause, likeNewVideo)(ctx, s)
		return errors.Join(err, s.recount(ctx))
	})
	if err != nil {
		return err
	}
	return b.printGrowth(ctx, name+"/of=imported-video", catalog, func() error { return b.importCatalog(ctx, s) })
}

func newUUID() string {
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x",
		rand.Uint32(), rand.N(1<<16), rand.N(1<<16), rand.N(1<<16), rand.N(int64(1<<48)))
}

func likeNewVideo(s *site, ctx context.Context, _ int) error {
	token, err := signIn.Sign(newUUID(), time.Now().Add(time.Hour))
	if err != nil {
		return err
	}
	return s.like(ctx, token, newUUID())
}

// importCatalog imports totals, and waits until the gateway has them all.
func (b *bench) importCatalog(ctx context.Context, s *site) error {
	var table strings.Builder
	table.WriteString("video,total\n")
	for range catalog {
		fmt.Fprintf(&table, "%s,%d\n", newUUID(), 1+rand.N(1000))
	}
	cmd := exec.CommandContext(ctx, b.path("counter"), "import", "--yes", "-")
	cmd.Stdin = strings.NewReader(table.String())
	cmd.Stderr = os.Stderr
	if _, err := s.run.Execute(cmd); err != nil {
		return fmt.Errorf("import: %w", err)
	}
	gateway := s.parts[len(s.parts)-1].program
	return wait.Until(ctx, time.Second, 5*time.Minute, func() (bool, error) {
		metrics, err := gateway.Metrics(ctx)
		return metrics["likes_gateway_videos"] >= catalog+loneLikes, err
	})
}

// compactAtOnce lets Kafka remove within seconds what it would remove within days.
func (b *bench) compactAtOnce(ctx context.Context) error {
	set := func(name, value string) kadm.AlterConfig { return kadm.AlterConfig{Name: name, Value: &value} }
	ofBroker, errBroker := b.Admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{set("log.cleaner.backoff.ms", "1000")})
	ofTopics, err := b.Admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{set("segment.ms", "1000"),
		set("min.compaction.lag.ms", "0"), set("min.cleanable.dirty.ratio", "0"), set("delete.retention.ms", "0"),
	}, lasting...)
	for _, answer := range append(ofBroker, ofTopics...) {
		err = errors.Join(err, answer.Err)
	}
	if err := errors.Join(errBroker, err); err != nil {
		return fmt.Errorf("change the settings of compaction: %w", err)
	}
	return nil
}

// printGrowth prints by how much each lasting topic grows for each of the n things that some work adds.
func (b *bench) printGrowth(ctx context.Context, name string, n int, work func() error) error {
	before, err := b.settledSizes(ctx)
	if err != nil {
		return err
	}
	if err := work(); err != nil {
		return err
	}
	after, err := b.settledSizes(ctx)
	if err != nil {
		return err
	}
	for _, topic := range lasting {
		program.PrintLine(os.Stdout, "Site/work="+name+"/topic="+topic,
			program.Value{N: float64(after[topic]-before[topic]) / float64(n), Unit: "B/op"})
	}
	return nil
}

// settledSizes returns the bytes of each topic, once the last pane is published and compacted.
func (b *bench) settledSizes(ctx context.Context) (map[string]int64, error) {
	if err := sleep(ctx, 30*time.Second); err != nil {
		return nil, err
	}
	described, err := b.Admin.DescribeAllLogDirs(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("ask for the sizes of the topics: %w", err)
	}
	sizes := make(map[string]int64)
	described.Each(func(dir kadm.DescribedLogDir) {
		dir.Topics.Each(func(p kadm.DescribedLogDirPartition) { sizes[p.Topic] += p.Size })
	})
	return sizes, nil
}
