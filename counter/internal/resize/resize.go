package resize

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
)

// Config configures a [Resizer].
type Config struct {
	Brokers []string
	Kafka   []kgo.Opt // how to reach the brokers
	Topics  likes.Topics
	Group   string // the consumer group of PARTITION, which names the fleet
	User    string // the operator's name; if the resize is interrupted, the next command shows this name
	// Fence ends whatever transaction the owner of a transactional id has open,
	// and takes the id from the owner.
	Fence func(ctx context.Context, id string) error
	// Progress is called with the number of records read so far, and the total number to read. It may be nil.
	Progress func(done, all int64)
	// Log gets a warning if the brokers refuse a setting that a topic had. Nil means the default logger.
	Log *slog.Logger
}

// Resizer changes the number of repartition partitions.
type Resizer struct {
	cfg   Config
	cl    *kgo.Client
	admin *kadm.Client
	list  kclient.Lister

	mu        sync.Mutex // guards the fields below
	done, all int64      // the number of records read so far, and the total number to read
}

// Open returns a Resizer. It does not wait for Kafka.
func Open(cfg Config) (*Resizer, error) {
	r := &Resizer{cfg: cfg}
	cl, err := kclient.New(r.options(kgo.RetryTimeout(requestTimeout), kgo.MetadataMinAge(100*time.Millisecond))...)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	r.cl, r.admin = cl, kadm.NewClient(cl)
	r.list = kclient.ListerOf(cl)
	return r, nil
}

// Close closes the connections to Kafka.
func (r *Resizer) Close() { r.cl.Close() }

func (r *Resizer) options(opts ...kgo.Opt) []kgo.Opt {
	all := []kgo.Opt{kgo.SeedBrokers(r.cfg.Brokers...), kgo.ClientID("distributed-counter-operator")}
	return append(append(all, opts...), r.cfg.Kafka...)
}

// requestTimeout bounds how long Kafka may take for a request.
const requestTimeout = 10 * time.Second

// Plan finds out what has to be done to reach the given number of partitions.
func (r *Resizer) Plan(ctx context.Context, partitions int) (*Plan, error) {
	return r.plan(ctx, nil, partitions)
}

// plan is like [Resizer.Plan], but has an argument for the lock. Pass nil if the command does not hold the lock.
func (r *Resizer) plan(ctx context.Context, l *lock, partitions int) (*Plan, error) {
	f, err := r.look(ctx, l)
	if err != nil {
		return nil, err
	}
	return f.plan(partitions, &r.cfg.Topics)
}

// errChanged is returned if the topics have changed since the plan was made, for example by another resize.
var errChanged = errors.New("cannot resize, because the topics have changed since the plan was made: run this again")

// Run carries out a plan. If copying fails, the error states that nothing has changed. If
// replacing the topics fails, the error states how to finish or go back.
func (r *Resizer) Run(ctx context.Context, p *Plan) error {
	l, err := r.lock(ctx)
	if err != nil {
		return err
	}
	defer l.close()
	// Plan again, now with the lock. The plan p may be outdated. Following an outdated plan
	// could delete a topic that by now holds the only copy of the counts.
	now, err := r.plan(ctx, l, p.To)
	if err != nil {
		return err
	}
	if now.From != p.From || !slices.Equal(now.Steps, p.Steps) {
		return errChanged
	}
	for _, step := range p.Steps {
		switch step {
		case Drop:
			if err := r.remove(ctx, l, doneKey, r.cfg.Topics.Resize); err != nil || len(p.Steps) == 1 {
				return err
			}
			// The lock's producer has written to the deleted copy, and cannot write to a new topic
			// of the same name. So the remaining steps run with a new lock, which has a new producer.
			return r.Run(ctx, &Plan{From: p.From, To: p.To, Steps: p.Steps[1:]})
		case Copy:
			if err := r.copy(ctx, p, l); err != nil {
				return r.undo(ctx, l, fmt.Errorf("nothing has changed: %w", err))
			}
		case Replace:
			if err := r.replace(ctx, p, l); err != nil {
				return fmt.Errorf("%w: run this again to finish, or with --partitions %d to go back; until then, processors refuse to start", err, p.From)
			}
		}
	}
	return nil
}

// undo deletes the copy after copying has failed, and returns the error of that failure.
// If another "counter resize" command has taken the lock, undo keeps the copy, because that
// command may depend on the copy.
func (r *Resizer) undo(ctx context.Context, l *lock, why error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), openPatience+deletePatience)
	defer cancel()
	if err := r.remove(ctx, l, doneKey, r.cfg.Topics.Resize); err != nil {
		return fmt.Errorf("%w; the temporary topic of the resize could not be deleted, "+
			"so no processor starts before you run this again: %s: %w", why, r.cfg.Topics.Resize, err)
	}
	return why
}

// look examines the topics, the groups and the copy. If an earlier command has just deleted
// the copy, Kafka may still list the deleted topic. Reading that topic then fails, and look tries once more.
func (r *Resizer) look(ctx context.Context, l *lock) (*found, error) {
	f, err := r.tryLook(ctx, l)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		f, err = r.tryLook(ctx, l)
	}
	return f, err
}

func (r *Resizer) tryLook(ctx context.Context, l *lock) (*found, error) {
	t := &r.cfg.Topics
	listed, err := r.list.Topics(ctx, t.Repartition, t.Changelog, t.Live, t.Resize)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	for name, topic := range listed {
		if topic.Err != nil && !errors.Is(topic.Err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("list topic %s: %w", name, topic.Err)
		}
	}
	count := func(topic string) int { return len(listed[topic].Partitions) }
	f := &found{repartition: count(t.Repartition), changelog: count(t.Changelog), live: count(t.Live),
		copied: count(t.Resize) > 0}
	if f.members, err = r.members(ctx); err != nil {
		return nil, err
	}
	if !f.copied {
		return f, nil
	}
	j, complete, err := r.readJournal(ctx, l)
	if j != nil {
		f.begun, f.complete, f.untouched = &j.Begun, complete, true
		for name, topic := range j.Topics {
			f.untouched = f.untouched && listed[name].ID == topic.ID
		}
	}
	return f, err
}

// members returns the members of the processors' groups.
func (r *Resizer) members(ctx context.Context) (all []string, err error) {
	described, err := kclient.AskAgain(func() (kadm.DescribedGroups, error) {
		return r.admin.DescribeGroups(ctx, r.cfg.Group, schema.CountGroup(r.cfg.Group))
	})
	if err != nil {
		return nil, fmt.Errorf("describe groups: %w", err)
	}
	for _, g := range described.Sorted() {
		if g.Err != nil && !errors.Is(g.Err, kerr.GroupIDNotFound) {
			return nil, fmt.Errorf("describe group %s: %w", g.Group, g.Err)
		}
		for _, m := range g.Members {
			all = append(all, fmt.Sprintf("%s at %s", m.ClientID, strings.TrimPrefix(m.ClientHost, "/")))
		}
	}
	return all, nil
}

// read adds n to the number of records read so far. The method expect adds n to the total number to read.
func (r *Resizer) read(n int64)   { r.progress(n, 0) }
func (r *Resizer) expect(n int64) { r.progress(0, n) }

func (r *Resizer) progress(done, all int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.done += done
	if r.all += all; r.cfg.Progress != nil {
		r.cfg.Progress(r.done, max(r.all, r.done))
	}
}
