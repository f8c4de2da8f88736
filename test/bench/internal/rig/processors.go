package rig

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// Processors are the processors of one group.
type Processors []*program.Program

const (
	sharedWithin = 2 * time.Minute
	pollEvery    = 250 * time.Millisecond
)

// Share starts n processors, and waits until they lead equal shares of the partitions, whose number is given by stage.
// The first has the folder [Run.Data].
func (r *Run) Share(ctx context.Context, path string, n int, partitions map[string]int) (Processors, error) {
	ps := make(Processors, n)
	for i := range ps {
		cfg := program.Config{Path: path, Log: r.Path(fmt.Sprintf("processor-%d.log", i))}
		if i > 0 {
			cfg.Env = []string{fmt.Sprint("COUNTER_DATA_DIR=", r.Data(), i)}
		}
		var err error
		if ps[i], err = r.Launch(ctx, cfg); err != nil {
			return nil, err
		}
		if _, err := ps[i].Ready(ctx); err != nil {
			return nil, err
		}
	}
	if err := r.rig.LeaveFlushingToBroker(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, sharedWithin)
	defer cancel()
	for {
		err := ps.checkShares(ctx, partitions)
		if err == nil {
			return ps, nil
		}
		if !wait.Sleep(ctx, pollEvery) {
			return nil, fmt.Errorf("wait until the processors share the partitions: %w", errors.Join(ctx.Err(), err))
		}
	}
}

func (ps Processors) checkShares(ctx context.Context, partitions map[string]int) error {
	for _, p := range ps {
		metrics, err := p.Metrics(ctx)
		if err != nil {
			return err
		}
		for stage, n := range partitions {
			led := 0
			for name := range metrics {
				if strings.HasPrefix(name, "likes_lag_records{") && strings.Contains(name, `stage="`+stage+`"`) {
					led++
				}
			}
			if led < n/len(ps) || led > (n+len(ps)-1)/len(ps) {
				return fmt.Errorf("one leads %d of the %d partitions of the stage %s", led, n, stage)
			}
		}
	}
	return nil
}

// CPU returns the CPU time that all have used.
func (ps Processors) CPU() (sum time.Duration) {
	for _, p := range ps {
		sum += program.CPU(p.PID())
	}
	return sum
}

// Peak returns the highest of their peaks of resident memory, in bytes.
func (ps Processors) Peak() (most int64) {
	for _, p := range ps {
		most = max(most, program.Peak(p.PID()))
	}
	return most
}

// Metrics returns the sums of their metrics.
func (ps Processors) Metrics(ctx context.Context) (map[string]float64, error) {
	sums := map[string]float64{}
	for _, p := range ps {
		metrics, err := p.Metrics(ctx)
		if err != nil {
			return nil, err
		}
		for name, value := range metrics {
			sums[name] += value
		}
	}
	return sums, nil
}

// Hold hides the records that a topic gets during prepare from readers of committed records, so that running processors
// meet a whole backlog at once. It does so with an open transaction, which it aborts when prepare returns.
func (r *Rig) Hold(ctx context.Context, topic string, partitions int, prepare func() error) error {
	cl, err := r.NewClient(kgo.TransactionalID("bench-hold"), kgo.TransactionTimeout(15*time.Minute),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1))
	if err != nil {
		return err
	}
	defer cl.Close()
	records := make([]*kgo.Record, partitions)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Partition: int32(i)}
	}
	if err = cl.BeginTransaction(); err == nil {
		err = cl.ProduceSync(ctx, records...).FirstErr()
	}
	if err != nil {
		return fmt.Errorf("hold %s: %w", topic, err)
	}
	if err := prepare(); err != nil {
		return err
	}
	if err := cl.EndTransaction(ctx, kgo.TryAbort); err != nil {
		return fmt.Errorf("release %s: %w", topic, err)
	}
	return nil
}
