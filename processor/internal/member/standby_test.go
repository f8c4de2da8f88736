package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
)

// fleet is a set of processors that can be stopped and started again. Each has a disk of its own.
type fleet struct {
	cluster *kafkatest.Cluster
	cfg     pipeline.Config
	log     *pipelinetest.Log
	runs    []run
}

type run struct {
	disks *pipelinetest.Disks
	full  atomic.Bool // whether the processor's disk is full
	stop  context.CancelFunc
	done  chan error

	metrics *prometheus.Registry
}

func newFleet(t *testing.T, n int) *fleet {
	f := &fleet{log: new(pipelinetest.Log), runs: make([]run, n)}
	f.cfg, f.cluster = pipelinetest.New(t)
	f.cfg.Standbys = 1
	f.cfg.Log = slog.New(slog.NewTextHandler(f.log, nil))
	for i := range f.runs {
		f.runs[i].disks = new(pipelinetest.Disks)
		f.start(i)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(f.log.All())
		}
	})
	return f
}

func (f *fleet) start(i int) {
	ctx, stop := context.WithCancel(context.Background())
	one, r := f.cfg, &f.runs[i]
	one.PeerNetwork, one.PeerAddr = f.cluster.Net, fmt.Sprintf("localhost:%d", 9301+i)
	r.metrics = prometheus.NewRegistry()
	one.Stores, one.Metrics = r.disks, r.metrics
	one.Hold = func() error {
		if r.full.Load() {
			return state.ErrNoSpace
		}
		return nil
	}
	one.Log = f.cfg.Log.With("processor", i)
	r.stop, r.done = stop, make(chan error, 1)
	go func() { r.done <- pipeline.Run(ctx, one) }()
}

func (f *fleet) end(t *testing.T, i int) {
	t.Helper()
	f.runs[i].stop()
	if err := <-f.runs[i].done; err != nil {
		t.Error(err)
	}
}

// All processors are restarted, one after the other. The next leader of a partition already has the partition's state,
// and a processor that comes back gets partitions only once it has caught up. So the pause in running counts is short.
func TestRollingRestart(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const most = time.Second
		f := newFleet(t, 3)
		ctx, stop := context.WithCancel(context.Background())
		time.Sleep(20 * time.Second)
		s := startSilence(t, ctx, f.cfg, f.cluster)
		time.Sleep(90 * time.Second)
		if n := f.log.With("the standby is current"); n < 6 {
			t.Errorf("%d standbys have caught up, want 6: one for each of three partitions in both stages", n)
		}
		for i := range f.runs {
			before, led := f.log.With("a standby takes over"), f.log.With("msg=counting")+f.log.With(`msg="reading likes"`)
			s.begin()
			f.end(t, i)
			time.Sleep(5 * time.Second)
			f.start(i)
			time.Sleep(20 * time.Second)
			if longest := s.longest(); longest > most {
				t.Errorf("running counts stood still for %v when processor %d was restarted, want at most %v", longest, i, most)
			} else {
				t.Logf("running counts stood still for %v", longest)
			}
			// In each stage, the processor's partition goes to a standby, and after the
			// restart the processor gets a partition again.
			took, all := f.log.With("a standby takes over")-before, f.log.With("msg=counting")+f.log.With(`msg="reading likes"`)-led
			if took != 4 || all != 4 {
				t.Errorf("%d tasks began to lead, and %d of them had been standbys; want 4 and 4", all, took)
			}
		}
		if n := f.log.With("is held up"); n > 0 {
			t.Errorf("tasks were held up %d times, want none", n)
		}
		if n := f.log.With("cannot connect to another processor"); n > 0 {
			t.Errorf("%d log lines warn that a stopped processor cannot be reached, want none", n)
		}
		stop()
		s.cl.Close()
		for i := range f.runs {
			f.end(t, i)
		}
	})
}

// A processor that is stopping continues to count while the group decides who gets its partitions.
func TestStoppedProcessorHandsOver(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const decision = 700 * time.Millisecond
		f := newFleet(t, 2)
		ctx, stop := context.WithCancel(context.Background())
		time.Sleep(20 * time.Second)
		s := startSilence(t, ctx, f.cfg, f.cluster)
		time.Sleep(10 * time.Second)
		f.cluster.ControlKey(int16(kmsg.SyncGroup), func(kmsg.Request) (kmsg.Response, error, bool) {
			f.cluster.KeepControl()
			f.cluster.SleepControl(func() { time.Sleep(decision) })
			return nil, nil, false
		})
		interrupted := f.log.With("task interrupted")
		s.begin()
		f.end(t, 0)
		time.Sleep(10 * time.Second)
		if longest := s.longest(); longest >= decision {
			t.Errorf("running counts stood still for %v, want less than the %v that the group took to decide", longest, decision)
		}
		if f.log.With("task interrupted") > interrupted {
			t.Error("a task logged the handover as a fault")
		}
		stop()
		s.cl.Close()
		f.end(t, 1)
	})
}

// A standby closes its store while its disk is full, and goes on once there is space.
func TestStandbyWaitsForSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const follows = `msg="following the changelog as a standby" processor=1`
		f := newFleet(t, 2)
		time.Sleep(20 * time.Second)
		before := f.log.With(follows)
		f.runs[1].full.Store(true)
		time.Sleep(20 * time.Second)
		if n := f.log.With(follows); before == 0 || n != before {
			t.Errorf("standby tasks started %d times before the disk was full, and %d times while it was full; "+
				"want at least 1, and 0",
				before, n-before)
		}
		f.runs[1].full.Store(false)
		time.Sleep(20 * time.Second)
		if f.log.With(follows) == before {
			t.Error("no standby has restarted, although the disk has space again: " +
				"either the standbys never closed their stores, or they still wait")
		}
		for i := range f.runs {
			f.end(t, i)
		}
	})
}

// If the last batch of the topic that a standby follows is unreadable, the standby skips that batch. It then has
// nothing left to read, so it reports no lag.
func TestStandbysPassAnUnreadableLastBatch(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2)
		time.Sleep(20 * time.Second)
		cl := pipelinetest.Reader(f.cluster, f.cfg.Topics.Dead)
		// The fault keeps all tasks from committing, so that the unreadable batches remain the last ones.
		fault := f.cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.InitProducerID, kmsg.EndTxn}, Err: kerr.TransactionalIDAuthorizationFailed, Count: -1,
		})
		time.Sleep(f.cfg.Pane + 15*time.Second) // until each task has tried, and its transaction has timed out
		for _, topic := range []string{f.cfg.Topics.Positions, f.cfg.Topics.Changelog} {
			for p := range int32(3) {
				pipelinetest.NoGzip.Produce(t, cl, topic, p)
			}
		}
		time.Sleep(10 * time.Second)
		for i := range f.runs {
			lag, found := pipelinetest.Metrics(t, pipeline.Config{Metrics: f.runs[i].metrics})["likes_standby_lag_records"]
			if !found || lag != 0 {
				t.Errorf("processor %d: likes_standby_lag_records exists: %v, value: %v; want true and 0",
					i, found, lag)
			}
		}
		fault.Remove()
		for i := range f.runs {
			f.end(t, i)
		}
	})
}
