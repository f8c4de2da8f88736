package fleet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Config describes the fleet to look at.
type Config struct {
	Brokers []string
	Kafka   []kgo.Opt // how to reach the brokers
	Topics  likes.Topics
	Group   string // the consumer group of PARTITION; COUNT uses the group Group + "-count"
	// Pane, Grace and IdleAfter are the settings of the processors. They determine the
	// time by which a window should be final. A window is overdue if it is still open after that time.
	Pane, Grace, IdleAfter time.Duration
	// TransactionTimeout is the timeout that the processors use. If a transaction stays open
	// for longer, it must belong to a program other than a processor.
	TransactionTimeout time.Duration
	// AdminPort is the port on which to request the health of a process that has not
	// published its admin address. It is empty if there is no such port.
	AdminPort string
	// Viewers names the topics and the group of VIEWER. They are covered if the topics exist.
	Viewers pairs.Config
}

// Fleet looks at a fleet. It is safe for concurrent use.
type Fleet struct {
	cfg   Config
	cl    *kgo.Client
	admin *kadm.Client
	say   func(line string) // may be nil
}

// lookTimeout is the time limit of Look and Misfits. If Kafka takes longer, it is treated as unreachable.
const lookTimeout = 10 * time.Second

// Open returns a Fleet. It does not wait for Kafka.
func Open(cfg Config) (*Fleet, error) {
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.ClientID("distributed-counter-operator"),
		kgo.RetryTimeout(lookTimeout / 2),
		kgo.MetadataMinAge(250 * time.Millisecond),
	}, cfg.Kafka...)...)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	return &Fleet{cfg: cfg, cl: cl, admin: kadm.NewClient(cl)}, nil
}

// Close closes the connections to Kafka.
func (f *Fleet) Close() { f.cl.Close() }

// Look returns the status of the whole fleet. An error means that Kafka does not
// answer, or refuses this user.
func (f *Fleet) Look(ctx context.Context) (*Status, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	if err := f.ping(ctx); err != nil {
		return nil, err
	}
	s := &sight{Status: &Status{At: time.Now()}, cfg: &f.cfg}
	if err := f.topics(ctx, s); err != nil {
		return nil, err
	}
	if s.Topics == 0 { // without topics, there are no groups and no offsets to look at
		s.Problems = s.diagnose()
		return s.Status, nil
	}
	if err := f.findViewers(ctx, s); err != nil {
		return nil, err
	}
	if err := f.groups(ctx, s); err != nil {
		return nil, err
	}
	// Read the end offsets after the groups' offsets, so that no committed offset is beyond
	// its partition's end.
	if err := f.offsets(ctx, s); err != nil {
		return nil, err
	}
	f.health(ctx, s)
	var looking errgroup.Group
	looking.Go(func() error { return f.progress(ctx, s) })
	looking.Go(func() error { return f.viewerProgress(ctx, s) })
	looking.Go(func() error { return f.deadLetters(ctx, s) })
	looking.Go(func() error {
		f.sampleLikes(ctx, s)
		return nil
	})
	looking.Go(func() (err error) {
		s.Transactions, err = f.transactionsIn(ctx, s.details.Names())
		return err
	})
	if err := looking.Wait(); err != nil {
		return nil, err
	}
	s.build()
	f.compareClocks(ctx, s)
	s.Problems = s.diagnose()
	return s.Status, nil
}

// ping returns an error if Kafka does not answer. The error names the addresses, the cause and what to do.
func (f *Fleet) ping(ctx context.Context) error {
	err := f.cl.Ping(ctx)
	if err == nil {
		return nil
	}
	brokers := strings.Join(f.cfg.Brokers, ", ")
	if refused(err) {
		return fmt.Errorf("cannot log in to Kafka at %s: %w: set COUNTER_KAFKA_TLS, COUNTER_KAFKA_TLS_CA, COUNTER_KAFKA_SASL, COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD as the brokers require",
			brokers, err)
	}
	why := err.Error()
	if unreachable := (*net.OpError)(nil); errors.As(err, &unreachable) {
		why = unreachable.Err.Error()
	} else if errors.Is(err, context.DeadlineExceeded) {
		why = "no answer"
	}
	const remedy = "start the brokers, or set KAFKA_BROKERS to where they are; likes that were acknowledged are safe, and are counted when the brokers are back"
	return fmt.Errorf("no Kafka at %s: %s: %s", brokers, why, remedy)
}

// refused reports whether a broker was reached, but the connection failed: the
// broker answered with an error code, closed the connection, or presented a certificate
// that is not trusted here.
func refused(err error) bool {
	var (
		code        *kerr.Error
		certificate *tls.CertificateVerificationError
	)
	return errors.As(err, &code) || errors.Is(err, io.EOF) || errors.As(err, &certificate)
}

// sight is a Status while it is being collected.
type sight struct {
	*Status
	cfg     *Config
	details kadm.TopicDetails
	// resizing is true while the temporary topic of "counter resize" exists.
	resizing bool
	start    kadm.ListedOffsets
	end      kadm.ListedOffsets // after the last record
	stable   kadm.ListedOffsets // the last stable offsets
	stages   []stage            // PARTITION, COUNT and, if there are viewers, VIEWER
	viewers  *viewerSight       // nil if there are none
	// watermarks holds the known watermarks, by ingestion partition: every like before
	// a partition's watermark is summed.
	watermarks map[int32]time.Time
	// published holds the times up to which counts are final, by repartition partition.
	published map[int32]time.Time
	// positions holds the newest positions, by repartition partition.
	positions map[int32]*window.Position
	// pane is the length of the processors' panes, or 0 if nothing was published yet. The
	// operator's COUNTER_PANE may differ from this length.
	pane time.Duration
	// firstLike is the time of the oldest like. It is zero if there is none, or if anything was published.
	firstLike time.Time
	// unusable explains why processors cannot go on from the state in Kafka; it is nil if they can.
	unusable *Problem
	// skew is how far, at least, the brokers' clock is ahead of this machine's. It is negative if theirs is behind.
	skew time.Duration
	// letter is the newest dead letter, or nil if none is recent.
	letter *kgo.Record
	sample sample
}

// stage describes a stage: its consumer group, and the topic that the group reads.
type stage struct {
	name, topic, group string
	state              string // of the group; "Empty" if it has no members
	members            int
	committed          map[int32]kadm.OffsetResponse
}

func (f *Fleet) topics(ctx context.Context, s *sight) error {
	resize := f.cfg.Topics.Resize
	meta, err := f.admin.Metadata(ctx, append(f.names(), resize)...)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	if detail, listed := meta.Topics[resize]; listed {
		s.resizing = detail.Err == nil
	}
	delete(meta.Topics, resize)
	s.details, s.Brokers = meta.Topics, len(meta.Brokers)
	for _, t := range s.details {
		if t.Err == nil {
			s.Topics++
		}
	}
	return nil
}

func (f *Fleet) names() []string {
	t := f.cfg.Topics
	return append([]string{t.Ingestion, t.Positions, t.Repartition, t.Changelog, t.Live, t.Dead}, t.Aggregations[:]...)
}

// present returns the given topics, without those that do not exist.
func (s *sight) present(names ...string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		return s.details[name].Err != nil || len(s.details[name].Partitions) == 0
	})
}

func (f *Fleet) offsets(ctx context.Context, s *sight) error {
	names := s.present(s.details.Names()...)
	if len(names) == 0 {
		return nil
	}
	var asking errgroup.Group
	for _, ask := range []struct {
		to  *kadm.ListedOffsets
		ask func(context.Context, ...string) (kadm.ListedOffsets, error)
	}{
		{&s.start, f.admin.ListStartOffsets}, {&s.end, f.admin.ListEndOffsets},
		{&s.stable, f.admin.ListCommittedOffsets},
	} {
		asking.Go(func() error {
			listed, err := ask.ask(ctx, names...)
			*ask.to = listed // keep a partial result: a partition without a leader must not make Look fail
			if refused := (*kadm.AuthError)(nil); errors.As(err, &refused) || len(listed) == 0 && err != nil {
				return fmt.Errorf("list offsets: %w", err)
			}
			return nil
		})
	}
	return asking.Wait()
}

// groups fetches the members and the committed offsets of each stage's group.
func (f *Fleet) groups(ctx context.Context, s *sight) error {
	s.stages = []stage{
		{name: StagePartition, topic: f.cfg.Topics.Ingestion, group: f.cfg.Group},
		{name: StageCount, topic: f.cfg.Topics.Repartition, group: f.cfg.Group + "-count"},
	}
	if v := s.viewers; v != nil {
		s.stages = append(s.stages, stage{name: StageViewer, topic: v.Pairs.Intents, group: v.Pairs.Group})
	}
	for i := range s.stages {
		stage := &s.stages[i]
		described, err := f.admin.DescribeGroups(ctx, stage.group)
		group := described[stage.group]
		if err = errors.Join(err, group.Err); err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
			return fmt.Errorf("describe group %s: %w", stage.group, err)
		}
		stage.state, stage.members = group.State, len(group.Members)
		committed, err := f.admin.FetchOffsets(ctx, stage.group)
		if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
			return fmt.Errorf("fetch offsets of group %s: %w", stage.group, err)
		}
		stage.committed = committed[stage.topic]
		for _, m := range group.Members {
			s.member(stage, m)
		}
	}
	return nil
}
