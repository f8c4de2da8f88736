package viewer

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/viewer/ledger"
)

// Service is what the outside sees of VIEWER: its metrics, and the handler of [pairs.ReadPath]. It outlasts the
// stage, which is made anew if topics are replaced. It is safe for concurrent use.
type Service struct {
	secret         string
	intents, reads *prometheus.CounterVec
	pairs          *prometheus.GaugeVec

	mu    sync.Mutex
	views map[int32]*view // of the partitions that this process leads
}

// view is what a read needs to know of a partition. A task replaces it whole.
type view struct {
	store    pairstore.Store // nil during a restore
	topic    string          // the id of the topic of intents, in hex
	next     int64           // the store has all intents before this offset
	asOf     time.Time       // and all from before this time
	owners   int
	closed   []pairs.Closed
	erasing  pairs.Erasures
	losses   offsetmeta.Losses
	limits   ledger.Config
	lists    *longLists
	replaced chan struct{} // closed once there is a newer view
}

// malformed is the result of a record that is no intent.
const malformed = "malformed"

// NewService registers the metrics. With an empty secret, anybody may read.
func NewService(secret string, r prometheus.Registerer) *Service {
	auto := promauto.With(r)
	s := &Service{
		secret: secret, views: make(map[int32]*view),
		intents: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "viewer_intents_total",
			Help: "Viewers' requests, by result. A request added or removed a like (liked, unliked), " +
				"changed nothing (unchanged), was an erasure (erased), was passed on to its viewer's partition " +
				"(forwarded), or could not be read (malformed). A like is refused if its viewer has reached " +
				"the limit per hour (limited) or has too many likes (full), or if the video is being erased " +
				"(closed). The result imported counts likes, not requests."}, []string{"result"}),
		reads: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "viewer_reads_total",
			Help: "Reads of viewers' likes that this processor has answered, by HTTP status. " +
				"401 means that the gateway has another COUNTER_VIEWERS_SECRET, 409 that it reads another Kafka " +
				"cluster, and 410 that the write of a receipt is lost. A few answers of 421 and 503 are normal " +
				"while a partition moves to another processor."}, []string{"code"}),
		pairs: auto.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "viewer_pairs",
			Help: "Stored likes of viewers, in each partition that this process leads."}, []string{"partition"}),
	}
	// All series begin at 0, so that an alert sees their first increase.
	for result := range len(ledger.Changes{}.Results) {
		s.intents.WithLabelValues(ledger.Result(result).String())
	}
	s.intents.WithLabelValues(malformed)
	for _, code := range []string{"200", "400", "401", "409", "410", "421", "503"} {
		s.reads.WithLabelValues(code)
	}
	return s
}

func (s *Service) count(c *ledger.Changes) {
	for result, n := range c.Results {
		if n > 0 {
			s.intents.WithLabelValues(ledger.Result(result).String()).Add(float64(n))
		}
	}
}

func (s *Service) show(partition int32, v view) {
	v.replaced = make(chan struct{})
	s.replace(partition, &v)
}

func (s *Service) forget(partition int32) {
	s.replace(partition, nil)
	s.pairs.DeleteLabelValues(strconv.Itoa(int(partition)))
}

func (s *Service) replace(partition int32, v *view) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.views[partition]; old != nil {
		close(old.replaced)
	}
	s.views[partition] = v
}

func (s *Service) view(partition int32) *view {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.views[partition]
}
