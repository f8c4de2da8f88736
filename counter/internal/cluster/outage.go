package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/reach"
)

// How long a failing request is repeated.
const (
	// RequestTimeout outlasts the restart of a broker.
	RequestTimeout = kclient.BrokerRestart
	// briefly outlasts the search for an address that answers.
	briefly = 5 * time.Second
	// barely is enough to go round the addresses that refuse at once.
	barely = 400 * time.Millisecond
)

// retries decides how long requests are repeated. It is a hook of the clients.
type retries struct {
	links *reach.Links
	heard atomic.Bool
}

// OnBrokerE2E notes an answer that shows that the address and the login are right.
func (r *retries) OnBrokerE2E(_ kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	if key == kmsg.Metadata.Int16() && e2e.Err() == nil {
		r.heard.Store(true)
	}
}

// patient waits for a restart only once Kafka has answered. Until then, a wrong setting is the likelier cause.
func (r *retries) patient() time.Duration {
	if r.heard.Load() {
		return RequestTimeout
	}
	return briefly
}

func (r *retries) hasty() time.Duration {
	if len(r.links.Lost()) > 0 {
		return barely
	}
	return briefly
}

// remedyNoKafka has a line for each case.
const remedyNoKafka = "Kafka is stopped, or runs elsewhere.\n" +
	"  If it has never run here: start standalone, which has a broker of its own, or see docs/running.md.\n" +
	"  If the brokers run elsewhere: set KAFKA_BROKERS to where they are.\n" +
	"  If it has run here before: start the brokers, and any stopped processors"

// Ping returns an error if Kafka does not answer. The error names the addresses, the cause and what to do.
func (c *Cluster) Ping(ctx context.Context) error {
	err := c.Client.Ping(ctx) // tries each address once
	if err != nil && c != c.Hasty && c.retries.heard.Load() {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
		_, err = req.RequestWith(ctx, c.Client)
	}
	if err == nil {
		return nil
	}
	brokers := strings.Join(c.Brokers, ", ")
	if remedy := kclient.LoginRemedy(err); remedy != "" {
		if _, hungUp := errors.AsType[*kgo.ErrFirstReadEOF](err); hungUp {
			remedy += ". The brokers may also be down behind a proxy"
		}
		return fmt.Errorf("cannot log in to Kafka at %s: %w: %s", brokers, err, remedy)
	}
	why := err.Error()
	if unreachable := (*net.OpError)(nil); errors.As(err, &unreachable) {
		why = unreachable.Err.Error()
	} else if errors.Is(err, context.DeadlineExceeded) {
		why = "no answer"
	}
	return fmt.Errorf("no Kafka at %s: %s: %s", brokers, why, remedyNoKafka)
}

// Interrupted reports whether an outage of Kafka may be the cause of a verb's error.
func (c *Cluster) Interrupted(err error) bool {
	if err == nil {
		return false
	}
	return kclient.IsAway(err) || len(c.Links.Lost()) > 0 || time.Since(c.Links.BackAt()) < Patience
}
