package api

import (
	"log/slog"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/likes"
)

// Config configures an API. [ConfigFrom] makes it.
type Config struct {
	settings.API

	// Brokers lists the Kafka brokers to connect to first, each as host:port.
	Brokers []string
	// Topic is the ingestion topic. The processor creates the topic; the API never does.
	Topic string
	// Erasures is the topic of requests to erase videos, which the eraser creates.
	Erasures string
	// Patience is how long a like waits while no broker answers at all, at most Deadline.
	// The timeouts of the Kafka client are fractions of it.
	Patience time.Duration
	// Auth configures server keys and tokens. By default, every caller is anonymous.
	Auth auth.Config
	// LocalGuests admits guests to a trial whose Auth is empty. It returns the verifier of their tokens, or nil for a
	// request from another machine. That verifier serves only /guests and /viewers/me, which are otherwise refused.
	LocalGuests func(*http.Request) *auth.Verifier
	// Viewers switches on the routes below /viewers. Unless Auth has keys or tokens, whoever Auth.Anonymous lets write
	// everything may name any viewer. Intents have a bound of InFlight to themselves.
	Viewers pairs.Config
	// TrustedProxies has the addresses of further proxies, such as a CDN, whose entries in that header are skipped.
	TrustedProxies []netip.Prefix
	// Videos is the list of videos at the start.
	Videos *catalog.Catalog
	// ListedOnly refuses likes and unlikes of videos that are not in the list.
	ListedOnly bool
	// VideosFile, if not nil, is the source of the list. [API.Serve] reads it again when it changes.
	VideosFile *catalog.File
	// VideoIDs refuses likes and anonymous unlikes of other ids. By default, it allows all.
	VideoIDs likes.IDRule
	// Listings, if it is private, serves the list of videos only to callers with a key.
	Listings auth.Listings
	// Log receives a line when likes begin to fail, another when the API begins to refuse
	// likes without trying Kafka, and a third when likes are accepted again. Log also receives errors of
	// the Kafka client and of the HTTP server.
	Log *slog.Logger
	// Registerer registers the metrics. If nil, they are not registered.
	Registerer prometheus.Registerer
	// Answered, if not nil, is called for each request with valid likes, once their
	// outcome is known.
	Answered func(Outcome)
	// Tracer records traces of likes. If it is nil, no traces are recorded, and the trace context of a request
	// is copied unchanged into the like's record, if it is well-formed.
	Tracer *trace.Tracer
	// Kafka holds further options for the Kafka client: a dialer, TLS, SASL, hooks.
	Kafka []kgo.Opt
	// Dialer, if not nil, returns the Kafka client's dialer, which overrides a dialer in [Config.Kafka].
	// The dialer must give up connecting after the given timeout, so that a like can still reach
	// another broker before its deadline.
	Dialer func(timeout time.Duration) kgo.Opt
	// Lambda says that the API is one of many instances that start together, and serves one request at a time. It then
	// spares the brokers new connections: likes and intents share a Kafka client, and a connection may wait up to
	// 30 seconds for a broker that limits their rate.
	Lambda bool
}

// API is an [http.Handler] for the resources in the package comment. It is safe for
// concurrent use.
type API struct {
	stages   []string
	cors     cors
	access   access
	videos   *catalog.Server
	inFlight *semaphore.Weighted // limits the number of likes that are waiting for Kafka
	bodies   *semaphore.Weighted // limits the number of bytes that the bodies of batches occupy in memory
	producer *producer
	intents  *intents // nil if viewers are off
	erasures *side
	metrics  *metrics
	answered func(Outcome)
	tracer   *trace.Tracer
}

// New returns an API. It does not wait for Kafka. Call Close when the API is no
// longer used.
func New(cfg Config) (*API, error) {
	access, err := newAccess(cfg)
	if err != nil {
		return nil, err
	}
	m := newMetrics(cfg.Registerer, cfg.VideosFile.Refused)
	k, err := newKafka(cfg, m)
	if err != nil {
		return nil, err
	}
	return &API{
		stages: cfg.Stages, cors: cors{remote.NewOrigins(cfg.Origins), access.verifier}, access: access,
		videos:   catalog.NewServer(cfg.Videos),
		inFlight: semaphore.NewWeighted(int64(cfg.InFlight)), bodies: semaphore.NewWeighted(maxBodies), metrics: m,
		producer: newProducer(cfg, k, &likesLines), intents: newIntents(cfg, k),
		erasures: newSide(cfg, cfg.Erasures, k, &erasuresLines), answered: cfg.Answered, tracer: cfg.Tracer,
	}, nil
}

// Close waits until Kafka has confirmed the likes that were sent to it, but no longer than
// [Config.Deadline]. Then it closes the Kafka client. After that, likes are answered with 503; the list
// of videos is still served. Call Close after the server has shut down.
func (a *API) Close() {
	var closing sync.WaitGroup
	if a.intents != nil {
		closing.Go(a.intents.close)
	}
	closing.Go(a.erasures.close)
	a.producer.close()
	closing.Wait()
}

// ServeHTTP answers one request.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	begin := time.Now()
	answer := &respond.Recorder{ResponseWriter: w, Code: http.StatusOK}
	res, segments := a.route(r.Method, r.URL)
	a.cors.allow(w.Header(), r)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	r, span := a.traceRequest(r, res)
	if err := a.dispatch(answer, r, res, segments); err != nil {
		respond.WriteError(answer, r, err, "the API failed with an internal error")
	}
	span.Set(slog.Int("http.response.status_code", answer.Code))
	span.End()
	a.metrics.requests.WithLabelValues(res.name, strconv.Itoa(answer.Code)).Inc()
	a.metrics.duration.WithLabelValues(res.name).Observe(time.Since(begin).Seconds())
}

func (a *API) dispatch(w http.ResponseWriter, r *http.Request, res *Route, segments []string) error {
	switch {
	case res.serve == nil:
		return notFound(segments)
	case r.Method == http.MethodOptions:
		a.cors.preflight(w.Header(), r, res.Methods)
		w.Header().Set("Allow", res.Methods)
		w.WriteHeader(http.StatusNoContent)
		return nil
	case !allows(res.Methods, r.Method):
		w.Header().Set("Allow", res.Methods)
		return respond.NewError(http.StatusMethodNotAllowed, "this resource takes "+res.Methods+res.hint)
	}
	if !res.ServerOnly { // load balancers probe with what they like
		if err := res.takesAt(segments).Check(r); err != nil {
			return err
		}
	}
	return res.serve(a, w, r, segments)
}

// serveHealth answers the probes of load balancers. It does not ask Kafka: an outage hits all servers alike,
// and their 503 tells a client more than a load balancer's.
func (*API) serveHealth(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	respond.WriteBody(w, r, http.StatusOK, "text/plain; charset=utf-8", []byte("ok\n"))
	return nil
}
