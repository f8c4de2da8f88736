package feed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

const (
	layoutEvery = 5 * time.Second // how often the feed checks whether the topics have changed
	// patience is how long the feed waits for Kafka before it logs a warning.
	patience = 3 * time.Second
	// createdWithin replaces patience while topics are missing: at a first start, the processors create them.
	createdWithin = 30 * time.Second
)

// session is the time in which a Feed reads with one Kafka client.
type session struct {
	*Feed
	client *kgo.Client
	survey survey

	finals    backlog
	paused    bool      // the client fetches no final counts
	restUntil time.Time // no turn begins before then
	pastTurn  time.Time // when package past last had a turn

	emptied chan kclient.Offsets // from watchTopics
	opened  chan *opening        // from awaitDisk
}

// session reads until ctx is done, the topics change, the disk cannot be read, or the client has an error from which it
// does not recover.
func (f *Feed) session(ctx context.Context) error {
	client, err := kclient.New(f.cfg.options()...)
	if err != nil {
		return fmt.Errorf("make Kafka client: %w", err)
	}
	defer client.Close()
	defer f.backfill.close()
	s := &session{Feed: f, client: client, survey: survey{&f.cfg, client, kadm.NewClient(client)},
		emptied: make(chan kclient.Offsets, 1), opened: make(chan *opening, 1)}
	facts, err := s.awaitKafka(ctx)
	if err != nil {
		return err
	}
	if err := f.adopt(ctx, facts, s.survey.compare); err != nil {
		return err
	}
	if err := f.updateProgress(); err != nil {
		return err
	}
	s.dropUncheckableEpochs(ctx)
	consume(client, f.cursor.next, f.cursor.epochs)
	err = s.run(ctx, facts.Layout)
	if features.MayRefuse(err) && s.dropRefusedEpochs(ctx) {
		return errBeginAgain
	}
	return err
}

// run runs the goroutines of a session, until one of them fails.
func (s *session) run(ctx context.Context, layout resume.Layout) error {
	parts, ctx := errgroup.WithContext(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	if s.cfg.Store != nil && s.saver.holds == nothing {
		helpers.Go(func() { s.awaitDisk(ctx, layout) })
	}
	helpers.Go(func() { s.monitor.Observe(ctx, s.survey.kafka) })
	parts.Go(func() error { return s.poll(ctx) })
	parts.Go(func() error { return s.watchTopics(ctx, layout) })
	return parts.Wait()
}

// awaitKafka waits until Kafka answers and the topics exist. If the wait is long and the feed has not begun to read
// yet, it logs one warning. It fails only if ctx is done.
func (s *session) awaitKafka(ctx context.Context) (*resume.Facts, error) {
	began, logged := time.Now(), false
	for backoff := firstBackoff; ; backoff = min(2*backoff, lastBackoff) {
		facts, err := s.survey.facts(ctx)
		if err == nil {
			return facts, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		err = kclient.ExplainLogin(err)
		s.monitor.Failed(err)
		s.saver.saveIfDue()
		quiet := patience
		if errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.LeaderNotAvailable) {
			quiet = createdWithin
		}
		if !logged && s.cursor.phase == waiting && time.Since(began) >= quiet {
			logged = true
			s.cfg.Log.Warn("waiting for Kafka", "brokers", s.cfg.Brokers, "err", err)
		}
		if s.cursor.phase != live {
			s.setUnready("waiting for Kafka: " + err.Error())
		}
		if !wait.Sleep(ctx, backoff) {
			return nil, ctx.Err()
		}
	}
}

// awaitDisk tries to open the disk, until it can or ctx is done. That may take minutes, in which counts must flow.
func (s *session) awaitDisk(ctx context.Context, layout resume.Layout) {
	for pause := saveAgain; wait.Sleep(ctx, pause); {
		facts, err := s.survey.facts(ctx)
		if err != nil || !maps.Equal(facts.Layout, layout) {
			continue
		}
		began := time.Now()
		o, err := s.open(ctx, facts, s.survey.compare, false)
		if err == nil {
			s.opened <- o
			return
		}
		if errors.As(err, new(diskError)) {
			s.saver.report(err)
		}
		pause = max(saveAgain, 10*time.Since(began)) // an attempt may have written a large file
	}
}

// watchTopics returns errBeginAgain once the topics differ from the given layout. The client notices neither that a
// topic was deleted and created again, nor that all records for which it waits have expired.
func (s *session) watchTopics(ctx context.Context, current resume.Layout) error {
	for wait.Sleep(ctx, layoutEvery) {
		layout, err := s.survey.layout(ctx)
		if err != nil {
			continue
		}
		if !maps.Equal(layout, current) {
			return errBeginAgain
		}
		now := s.cfg.status.Get()
		if behind := now.History.Stale || now.HistoryRead.Before(now.Counts.AsOf); behind && len(s.emptied) == 0 {
			s.emptied <- s.survey.emptied(ctx)
		}
	}
	return nil
}

// dropUncheckableEpochs forgets the leader epochs if the brokers cannot check them: the client would try forever.
func (s *session) dropUncheckableEpochs(ctx context.Context) {
	if len(s.cursor.epochs) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	offered, err := features.Ask(ctx, s.client)
	if err != nil {
		return // if the request is missing, this session fails, and the next one asks again
	}
	if err := offered.Require(kmsg.OffsetForLeaderEpoch); err != nil {
		s.cfg.Log.Warn("cannot check whether Kafka has lost counts that this gateway has read", "err", err)
		for at := range s.cursor.epochs {
			s.cursor.forgetEpoch(at)
		}
	}
}

// dropRefusedEpochs forgets the leader epochs that the brokers refuse to check, and reports whether there are any. It
// has to ask, since the client's error does not say which request has failed.
func (s *session) dropRefusedEpochs(ctx context.Context) (dropped bool) {
	ctx, cancel := context.WithTimeout(ctx, features.Patience+requestTimeout)
	defer cancel()
	partitions := slices.Collect(maps.Keys(s.cursor.epochs))
	errs := make([]error, len(partitions))
	var refusals features.Refusals
	var asking sync.WaitGroup
	for i, at := range partitions {
		asking.Go(func() { _, errs[i] = refusals.EpochEnd(ctx, s.client, at.Topic, at.N, s.cursor.epochs[at]) })
	}
	asking.Wait()
	for i, err := range errs {
		if errors.Is(err, features.ErrRefused) {
			refusals.Warn(s.cfg.Log, kmsg.OffsetForLeaderEpoch, err)
			s.cursor.forgetEpoch(partitions[i])
			dropped = true
		}
	}
	return dropped
}
