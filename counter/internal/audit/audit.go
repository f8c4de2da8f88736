package audit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/kafka/kclient"
)

// DefaultVideos is the default of [Config.Videos].
const DefaultVideos = 4_000_000

// Config describes what to audit.
type Config struct {
	Brokers []string
	Kafka   []kgo.Opt // how to reach the brokers
	Topics  Topics
	Keys    time.Duration // how long idempotency keys are remembered
	// Since and Until bound the period that is audited. A window is audited only if
	// it lies wholly within this period, and Kafka still has all of the window's
	// records. A zero time sets no bound.
	Since, Until time.Time
	// Videos is how many videos to hold in memory; a million takes about 400 MB. If there
	// are more videos, only half of them are audited, or a quarter, and so on. The audit leaves
	// out videos in the same way if it would have to remember more than 2 * Videos idempotency keys at once.
	Videos int
	// Progress, if set, is called now and then with the number of records read so far,
	// and the total number to read.
	Progress func(done, all int64)
	// Trims, if set, returns the starts that processors may have trimmed the ingestion topic to, and by when they had
	// counted the like at each. For any other start, the audit relies on the timestamp of that like.
	Trims func(context.Context, *kadm.Client) map[Start]time.Time
}

// Start is the first offset of an ingestion partition.
type Start struct {
	Partition int32
	Offset    int64
}

// Topics holds the names of the topics.
type Topics struct {
	Ingestion, Repartition, Changelog, Live, Dead string
	Finals                                        [len(windows)]string
	// Positions is where the audit learns whether processors forget keys early. If it is empty, they must not.
	Positions string
	// Intents and Pairs are the topics of viewers, or empty if there are none. [Viewers] needs them. With them, [Run]
	// reads the likes after Config.Until too, since a sum may come long after its pane.
	Intents, Pairs string
}

// Report is the result of an audit. The counts are exact if there are no findings.
type Report struct {
	// From and To bound the period that was audited. From is zero if the audit
	// begins with the first like.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	Sums
	// Share is n if one video in n was audited. Even then, the sums include all videos.
	Share int `json:"share"`
	// ByVideo is true if producers set the times of likes. Then the likes of a
	// video were compared over the whole time, not window by window.
	ByVideo  bool          `json:"by_video"`
	Findings int           `json:"findings"`
	List     []Finding     `json:"list"` // the first thousand findings
	Took     time.Duration `json:"took_ns"`
}

// Sums holds numbers that are added up over all videos. If there are no findings and no
// Unchecked records, Likes = Counted + Open.
type Sums struct {
	Likes   int64 `json:"likes"`   // likes that were acknowledged in the audited period
	Counted int64 `json:"counted"` // those of the acknowledged likes that are in final counts
	Open    int64 `json:"open"`    // likes that are summed, and wait for the end of their windows
	Unlikes int64 `json:"unlikes"` // likes taken back
	Waiting int64 `json:"waiting"` // records that no processor has summed yet; not in Likes
	Dead    int64 `json:"dead"`    // records that are not likes
	// PassedOver is the number of records in batches that processors could not read. The field Likes
	// does not include these records. The dead-letter topic should have each such batch.
	PassedOver int64 `json:"passed_over"`
	// Repeated is the number of likes that were sent again with their key. The field Likes does not include them.
	Repeated int64 `json:"repeated"`
	// Unchecked is the number of records that have an idempotency key and belong to a video that was
	// not audited. The field Likes includes them, even if they repeat another record.
	Unchecked int64 `json:"unchecked"`
	Late      int64 `json:"late"` // counted likes that are in a later window than their own
	// Earlier is the number of late likes that arrived before the audited period, but were
	// counted in a window within that period. The audit cannot check these likes.
	Earlier int64 `json:"earlier"`
	Finals  int64 `json:"finals"`  // the number of final counts in the audited period
	Foreign int64 `json:"foreign"` // records in the topics of final counts that are not final counts
	Videos  int   `json:"videos"`  // videos that were audited; erased ones may be among them
	Erased  int   `json:"erased"`  // videos that an operator has erased; they are not audited
}

type auditor struct {
	cfg    Config
	source books.Source
}

// newAuditor returns an auditor, which must be closed.
func newAuditor(cfg Config) (*auditor, error) {
	opts := []kgo.Opt{kgo.SeedBrokers(cfg.Brokers...), kgo.ClientID("distributed-counter-operator")}
	cl, err := kclient.New(append(opts, cfg.Kafka...)...)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	t := cfg.Topics
	return &auditor{cfg, books.Source{
		Brokers: cfg.Brokers, Kafka: cfg.Kafka, List: kclient.ListerOf(cl),
		Topics: books.Topics{Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog},
	}}, nil
}

func (a *auditor) close() { a.source.List.Client.Close() }

// planAttempts is how often an audit begins, if old records are deleted while it plans or reads.
const planAttempts = 5

// Run audits a running counter, and changes nothing. An error means that there
// is no result.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	a, err := newAuditor(cfg)
	if err != nil {
		return nil, err
	}
	defer a.close()
	var report *Report
	err = a.source.WhileSame(ctx, func() (err error) {
		for range planAttempts {
			if report, err = a.run(ctx); !errors.Is(err, kerr.OffsetOutOfRange) {
				break
			}
		}
		return err
	}, cfg.Topics.Changelog)
	if err != nil {
		return nil, err
	}
	if report.Share > 1 && report.Videos == 0 && report.Findings == 0 {
		return nil, fmt.Errorf("no video was audited, for lack of room: raise --videos (Config.Videos in Go) above %d",
			cfg.Videos)
	}
	return report, nil
}

func (a *auditor) run(ctx context.Context) (*Report, error) {
	began := time.Now()
	c, err := a.source.Cut(ctx)
	if err != nil {
		return nil, err
	}
	// The cut c is a snapshot of the processors' progress. List the topics' end offsets only after taking
	// the snapshot. Then all records that the snapshot covers lie before those offsets.
	p, err := a.plan(ctx, c)
	if err != nil {
		return nil, err
	}
	r, err := a.recount(ctx, c, p)
	if err != nil {
		return nil, err
	}
	if err := r.read(ctx, &a.cfg); err != nil {
		return nil, err
	}
	if err := a.explainJumps(ctx, r.ledger); err != nil {
		return nil, err
	}
	for _, o := range c.Owners {
		for at, n := range o.Open {
			r.ledger.pending([]byte(at.Video), at.Pane, n)
		}
	}
	r.ledger.verdict(c.Published)
	r.deadLetters()
	return r.report(began), nil
}

// recount returns a recount that forgets keys as the processors do.
func (a *auditor) recount(ctx context.Context, c *books.Cut, p *plan) (*recount, error) {
	limits, err := a.keyLimits(ctx)
	if err != nil {
		return nil, err
	}
	r := newRecount(c, p, &a.cfg)
	for i := range r.keys {
		if most, ok := limits[i]; ok {
			r.keys[i].limit = newKeyLimit(most, r.window)
		}
	}
	return r, nil
}

// report returns the result. Call it after the methods verdict and deadLetters, because they add findings.
func (r *recount) report(began time.Time) *Report {
	l := r.ledger
	l.sums.Videos = l.videos.len()
	report := &Report{
		Sums: l.sums, Share: int(l.mask) + 1, ByVideo: l.loose,
		Findings: l.findings.count, List: l.findings.sorted(r.cut.Pane), Took: time.Since(began),
	}
	if l.panes.from != record.Never {
		report.From = r.start(l.panes.from)
	}
	to := l.panes.to
	for i := range r.cut.Owners {
		to = min(to, r.cut.Owners[i].Position.Published)
	}
	if to != record.Never {
		report.To = r.start(to)
	}
	return report
}

func (r *recount) start(pane int64) time.Time {
	return time.UnixMilli(pane * r.cut.Pane.Milliseconds()).UTC()
}
