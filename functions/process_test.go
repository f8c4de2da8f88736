package main_test

import (
	"context"
	"io"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

const topic = "video_clicks_ingestion"

func TestMain(m *testing.M) { program.Main(m) }

// server returns the path of the program as a plain server. With -short, it skips the test.
func server(t *testing.T) string {
	t.Helper()
	race.SkipShort(t)
	return filepath.Join(program.Shared(t, "./functions"), "functions")
}

// bootstrap is like server, for the program that runs in Lambda. It leaves out the flags of lambda.sh that would
// recompile every package; the tests in bootstrap_test.go use that script.
func bootstrap(t *testing.T) string {
	t.Helper()
	race.SkipShort(t)
	return filepath.Join(program.SharedWith(t, "lambda.norpc", "./functions"), "functions")
}

// process is a running process of the program. Its output is only the standard error.
type process struct {
	*program.Process
	t *testing.T
}

// start runs the bootstrap with the given variables until the test ends.
func start(t *testing.T, environ ...string) *process {
	t.Helper()
	return startAs(t, []string{bootstrap(t)}, environ...)
}

// startAs is like start, but runs the given command instead of the bootstrap.
func startAs(t *testing.T, command []string, environ ...string) *process {
	t.Helper()
	cmd := program.Command(t, command[0], environ...)
	cmd.Args, cmd.Stdout = command, io.Discard
	return &process{program.Start(t, cmd), t}
}

// exit sends the signal, waits for the end of the process, and returns its exit code.
// If the signal is 0, exit sends none.
func (p *process) exit(signal syscall.Signal) int {
	p.t.Helper()
	if signal != 0 {
		if err := p.Cmd.Process.Signal(signal); err != nil {
			p.t.Fatal(err)
		}
	}
	if err := p.Wait(30 * time.Second); p.Running() {
		p.t.Fatal(err)
	}
	return p.Cmd.ProcessState.ExitCode()
}

func broker(t *testing.T, more ...kfake.Opt) *kafkatest.Cluster {
	t.Helper()
	return kafkatest.Start(t, append(more, kfake.SeedTopics(3, topic))...)
}

// likesIn returns how often each record value occurs in the topic.
func likesIn(t *testing.T, c *kafkatest.Cluster, more ...kgo.Opt) map[string]int {
	t.Helper()
	got := map[string]int{}
	for _, r := range recordsIn(t, c, more...) {
		got[string(r.Value)]++
	}
	return got
}

// recordsIn returns all records of the topic.
func recordsIn(t *testing.T, c *kafkatest.Cluster, more ...kgo.Opt) []*kgo.Record {
	t.Helper()
	client := c.Client(append(more, kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(50*time.Millisecond))...)
	var all int64
	for _, p := range c.PartitionInfos(topic) {
		all += p.HighWatermark
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	var got []*kgo.Record
	for int64(len(got)) < all && ctx.Err() == nil {
		got = append(got, client.PollFetches(ctx).Records()...)
	}
	return got
}
