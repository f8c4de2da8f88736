package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/likes"
	"distributed-counter/test/bench/program"
)

// Run holds the folder, the topics and the programs of one measurement. Only one goroutine may use its methods.
type Run struct {
	Folder string
	Env    []string     // the settings of all its programs; a later one wins
	Topics likes.Topics // set by OwnTopics

	rig     *Rig
	running []*program.Program
}

// Begin begins a run, whose programs use the broker, and keep their data in [Run.Data]. The caller defers [Run.End].
func (r *Rig) Begin(env ...string) (*Run, error) {
	folder, err := os.MkdirTemp(r.Dir, "bench-")
	if err != nil {
		return nil, fmt.Errorf("make a folder: %w", err)
	}
	run := &Run{Folder: folder, rig: r}
	run.Env = append([]string{
		"KAFKA_BROKERS=" + r.Broker, "COUNTER_DATA_DIR=" + run.Data(),
		"COUNTER_ANONYMOUS=open", "COUNTER_LISTINGS=public", // the load has batches and rankings, and no key
	}, env...)
	return run, nil
}

// End stops the programs, and deletes the run's topics and its folder. It adds its errors to *err.
func (r *Run) End(err *error) {
	*err = errors.Join(*err, r.StopAll(), r.deleteTopics())
	_ = os.RemoveAll(r.Folder) // a leftover folder must not fail the benchmark
}

// Path returns the path of a file in the run's folder.
func (r *Run) Path(name string) string { return filepath.Join(r.Folder, name) }

// Data returns the programs' data folder.
func (r *Run) Data() string { return r.Path("data") }

// Partitions returns the settings for the partitions of the ingestion topic and of the repartition topic.
func Partitions(n int) []string {
	return []string{
		fmt.Sprint("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=", n),
		fmt.Sprint("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=", n),
	}
}

// OwnTopics gives the run topics of its own. The group and the ingestion topic have the given name, and the names of
// the other topics begin with it.
func (r *Run) OwnTopics(name string) {
	t := likes.Topics{Ingestion: name, Repartition: name + "-log", Live: name + "-live", Dead: name + "-dead"}
	r.Env = append(r.Env, "KAFKA_GROUP_ID_FOR_WORKER="+name,
		"VIDEO_EVENTS_INGESTION_TOPIC_NAME="+name, "VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME="+t.Repartition,
		"VIDEO_LIKES_LIVE_TOPIC_NAME="+t.Live, "VIDEO_CLICKS_DEAD_TOPIC_NAME="+t.Dead)
	for i, w := range likes.Windows {
		t.Aggregations[i] = fmt.Sprintf("%s-final-%d", name, w.Panes)
		r.Env = append(r.Env, fmt.Sprintf("LIKES_%d_MIN_AGGREGATION_TOPIC_NAME=%s", w.Panes, t.Aggregations[i]))
	}
	r.Topics = t.WithInternal()
}

// deleteTopics deletes all topics of a claimed broker, or else those that are named after the run, by whomever.
func (r *Run) deleteTopics() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second) // also after an interrupt
	defer cancel()
	admin, name := r.rig.Admin, r.Topics.Ingestion
	if r.rig.claimed {
		return program.DeleteTopics(ctx, admin)
	}
	if name == "" {
		return nil
	}
	topics, err := admin.ListTopics(ctx)
	if err == nil {
		_, err = admin.DeleteTopics(ctx, slices.DeleteFunc(topics.Names(), func(topic string) bool {
			return topic != name && !strings.HasPrefix(topic, name+"-")
		})...)
	}
	if err != nil {
		return fmt.Errorf("delete the topics of %s: %w", name, err)
	}
	return nil
}

// Launch starts a program with the run's settings and those of cfg. It runs until the run ends or stops it.
func (r *Run) Launch(ctx context.Context, cfg program.Config) (*program.Program, error) {
	cfg.Env = slices.Concat(r.Env, cfg.Env)
	p, err := program.Start(ctx, cfg)
	if err == nil {
		r.running = append(r.running, p)
	}
	return p, err
}

// Start is like Launch, with a log that is named after the program.
func (r *Run) Start(ctx context.Context, path string, env ...string) (*program.Program, error) {
	return r.Launch(ctx, program.Config{Path: path, Env: env, Log: r.Path(filepath.Base(path) + ".log")})
}

// Ready starts a program, waits until it is ready, and calls [Rig.LeaveFlushingToBroker].
func (r *Run) Ready(ctx context.Context, path string, env ...string) (*program.Program, error) {
	p, err := r.ready(ctx, path, env)
	if err == nil {
		err = r.rig.LeaveFlushingToBroker(ctx)
	}
	return p, err
}

func (r *Run) ready(ctx context.Context, path string, env []string) (*program.Program, error) {
	p, err := r.Start(ctx, path, env...)
	if err == nil {
		_, err = p.Ready(ctx)
	}
	return p, err
}

// Serve starts a server that takes its address from the given setting, and returns its URL once it is ready.
func (r *Run) Serve(ctx context.Context, path, setting string, env ...string) (*program.Program, string, error) {
	addr, err := program.FreeAddr()
	if err != nil {
		return nil, "", err
	}
	p, err := r.ready(ctx, path, append(env, setting+"="+addr))
	return p, "http://" + addr, err
}

// Stop ends one of the run's programs; see [program.Program.Stop].
func (r *Run) Stop(p *program.Program) (program.Usage, error) {
	r.forget(p)
	return p.Stop()
}

// Kill ends one of the run's programs by SIGKILL.
func (r *Run) Kill(p *program.Program) error {
	r.forget(p)
	return p.Kill()
}

func (r *Run) forget(p *program.Program) {
	r.running = slices.DeleteFunc(r.running, func(q *program.Program) bool { return q == p })
}

// StopAll stops the run's programs, the newest first.
func (r *Run) StopAll() (err error) {
	for len(r.running) > 0 {
		_, stopped := r.Stop(r.running[len(r.running)-1])
		err = errors.Join(err, stopped)
	}
	return err
}

// Execute runs a command with the run's settings to its end, and returns what it has used.
func (r *Run) Execute(cmd *exec.Cmd) (usage program.Usage, err error) {
	cmd.Env = append(os.Environ(), r.Env...)
	if err := cmd.Start(); err != nil {
		return usage, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case <-time.After(10 * time.Millisecond):
			usage.Peak = max(usage.Peak, program.Peak(cmd.Process.Pid)) // Peak returns 0 once the process has ended
		case err := <-ended:
			usage.CPU = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
			return usage, err
		}
	}
}
