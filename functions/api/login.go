package api

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// loginPause is the time between two attempts of [API.AwaitLogin].
const loginPause = 2 * time.Second

// AwaitLogin logs in to Kafka until that succeeds or ctx ends, and calls report after each attempt. The argument
// is an error from the first refusal until a success, and otherwise nil. So brokers that are down are no error: an
// outage hits all servers alike, while wrong settings must keep a new server from replacing one that works.
func (a *API) AwaitLogin(ctx context.Context, report func(refused error)) {
	var refused error
	for {
		err := a.producer.login(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			report(nil)
			return
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			refused = fmt.Errorf("topic %s: %w: grant this user Write on the topic", a.producer.cfg.Topic, err)
		case refusesLogin(err):
			refused = fmt.Errorf("cannot log in to Kafka: %w: set COUNTER_KAFKA_TLS, COUNTER_KAFKA_TLS_CA, COUNTER_KAFKA_SASL, COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD as the brokers require", err)
		}
		report(refused)
		if !wait.Sleep(ctx, loginPause) {
			return
		}
	}
}

// login asks each seed broker about the topic, until one answers. The topic need not exist. If no broker
// answers, the error is a refusal if there was any.
func (p *producer) login(ctx context.Context) (err error) {
	p.mu.Lock()
	client := p.client
	p.mu.Unlock()
	for _, broker := range client.SeedBrokers() {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{{Topic: &p.cfg.Topic}}
		asking, cancel := context.WithTimeout(ctx, p.cfg.Deadline)
		resp, failed := req.RequestWith(asking, broker)
		cancel()
		if failed == nil {
			if len(resp.Topics) > 0 && resp.Topics[0].ErrorCode == kerr.TopicAuthorizationFailed.Code {
				return kerr.TopicAuthorizationFailed
			}
			return nil
		}
		if !refusesLogin(err) {
			err = failed
		}
	}
	return err
}

// refusesLogin reports whether a broker was reached, but answered with an error code, closed the
// connection, or presented a certificate that is not trusted here.
func refusesLogin(err error) bool {
	var (
		code        *kerr.Error
		certificate *tls.CertificateVerificationError
	)
	return errors.As(err, &code) || errors.Is(err, io.EOF) || errors.As(err, &certificate)
}
