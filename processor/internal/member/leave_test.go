package member_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// endAll stops all processors at once, and checks that they close their stores in time.
func (f *fleet) endAll(t *testing.T) {
	t.Helper()
	began := time.Now()
	for i := range f.runs {
		f.runs[i].stop()
	}
	for i := range f.runs {
		if err := <-f.runs[i].done; err != nil {
			t.Error(err)
		}
		for p := range f.runs[i].disks {
			store, err := f.runs[i].disks.Open(p)
			if err != nil {
				t.Errorf("processor %d has ended, but did not close store %d: %v", i, p, err)
				continue
			}
			store.Close()
		}
	}
	if took := time.Since(began); took > 11*time.Second {
		t.Errorf("the processors took %v to stop, want at most 11 s", took)
	}
	if f.log.With("tasks did not stop in time") > 0 {
		t.Error("a processor logged that tasks did not stop in time")
	}
}

// All processors are stopped at once, and the brokers shut down a moment later. No processor takes over, and the last
// transactions cannot be committed. The processors must still exit in time.
func TestBrokersEndDuringHandOver(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2)
		ctx, stop := context.WithCancel(context.Background())
		time.Sleep(20 * time.Second)
		s := startSilence(t, ctx, f.cfg, f.cluster)
		time.Sleep(10 * time.Second)
		time.AfterFunc(600*time.Millisecond, f.cluster.Close)
		f.endAll(t)
		stop()
		s.cl.Close()
		time.Sleep(time.Second) // wait until the goroutines of startSilence have ended
	})
}

// Kafka does not answer when processors leave their groups. Their tasks must still end in time.
func TestGroupHangsDuringHandOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2)
		time.Sleep(20 * time.Second)
		f.cluster.ControlKey(int16(kmsg.LeaveGroup), func(kmsg.Request) (kmsg.Response, error, bool) {
			f.cluster.KeepControl()
			return nil, nil, true
		})
		f.endAll(t)
	})
}

// The brokers hang with their connections open, so each request waits for its timeout.
// No matter how long the brokers have hung, the processor stops within its time limit.
func TestStopWhileBrokersHang(t *testing.T) {
	race.SkipSlow(t)
	for _, hung := range []time.Duration{0, 3 * time.Second, 8 * time.Second, 14 * time.Second, 45 * time.Second} {
		t.Run(hung.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, link := pipelinetest.SlowStorage(t)
				s.Start()
				s.Like("cat", 7)
				link.Hangs.Store(true)
				time.Sleep(hung)
				began := time.Now()
				s.Stop()
				if took := time.Since(began); took > 11*time.Second {
					t.Errorf("the processor took %v to stop, want at most 11 s", took)
				}
				s.WantLine("tasks did not stop in time", 0)
				link.Hangs.Store(false)
				s.GoesOn()
			})
		})
	}
}

// The gauges of a task must be deleted when the task stops. That matters if topics are deleted: a processor then
// restarts its work but keeps its metrics, and other processors may get the partitions of its old tasks.
func TestStoppedTasksHaveNoGauges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, _ := pipelinetest.New(t)
		registry := prometheus.NewRegistry()
		cfg.Metrics = registry
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(20 * time.Second)
		tasks := func() (n int) {
			all, err := registry.Gather()
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range all {
				if strings.HasSuffix(f.GetName(), "lag_records") {
					n += len(f.Metric)
				}
			}
			return n
		}
		if n := tasks(); n != 6 {
			t.Errorf("%d tasks have a gauge, want 6: one for each of three partitions in both stages", n)
		}
		stop()
		if n := tasks(); n > 0 {
			t.Errorf("%d tasks have a gauge after the processor has stopped, want none", n)
		}
	})
}
