package api

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// loginPause is the time between two attempts of [API.AwaitLogin].
const loginPause = 2 * time.Second

// AwaitLogin logs in to Kafka until that succeeds or ctx ends, and calls report after each attempt: with the reason
// of the failure, or with nil. Brokers that do not answer are a failure too, since a wrong address looks the same, and
// wrong settings must keep a new server from replacing one that works.
func (a *API) AwaitLogin(ctx context.Context, report func(failed error)) {
	for {
		err := a.producer.login(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			report(nil)
			return
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			report(fmt.Errorf("topic %s: %w: grant this user Write on the topic", a.producer.cfg.Topic, err))
		case kclient.LoginRemedy(err) != "":
			report(fmt.Errorf("cannot log in to Kafka: %w: %s", err, kclient.LoginRemedy(err)))
		default:
			report(fmt.Errorf("cannot reach Kafka: %w: start the brokers, or correct KAFKA_BROKERS", err))
		}
		if !wait.Sleep(ctx, loginPause) {
			return
		}
	}
}

// login asks a seed broker about the topic, which need not exist. It then asks a broker at its advertised address,
// because likes go there, and the wrong listener of a broker advertises an address that is of no use here.
func (p *producer) login(ctx context.Context) error {
	client := p.kafka.current()
	resp, err := p.askAny(ctx, client.SeedBrokers())
	if err != nil {
		return err
	}
	if len(resp.Topics) > 0 && resp.Topics[0].ErrorCode == kerr.TopicAuthorizationFailed.Code {
		return kerr.TopicAuthorizationFailed
	}
	advertised := make([]*kgo.Broker, len(resp.Brokers))
	for i, broker := range resp.Brokers {
		advertised[i] = client.Broker(int(broker.NodeID))
	}
	if _, err := p.askAny(ctx, advertised); err != nil {
		client.ForceMetadataRefresh() // the addresses may have been corrected
		return fmt.Errorf("at the addresses that the brokers advertise: %w", err)
	}
	return nil
}

// askAny asks each broker about the topic, until one answers. If none does, the error is a refusal if there was any.
func (p *producer) askAny(ctx context.Context, brokers []*kgo.Broker) (*kmsg.MetadataResponse, error) {
	err := errors.New("no broker is listed")
	for _, broker := range brokers {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{{Topic: &p.cfg.Topic}}
		// The client may first have to find the broker, and loses half the patience at each silent address.
		asking, cancel := context.WithTimeout(ctx, 4*p.cfg.Patience)
		resp, failed := req.RequestWith(asking, broker)
		cancel()
		if failed == nil {
			return resp, nil
		}
		if kclient.LoginRemedy(err) == "" {
			err = failed
		}
	}
	return nil, err
}
