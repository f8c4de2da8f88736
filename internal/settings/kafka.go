package settings

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"distributed-counter/internal/settings/iam"
)

// KafkaOptions returns the options with which a Kafka client connects and
// authenticates to the brokers. They set TLS, SASL and the client's rack according to the
// settings. If TLS is off, they also set a dialer that reaches localhost even if that name does
// not resolve.
//
// KafkaOptions reads the files of the certificates and the key. For aws-msk-iam, it also
// reads the variables that AWS sets. It returns an error if a certificate is unusable, or
// if the settings do not fit together. Programs call it once, at the start.
func (s Settings) KafkaOptions() ([]kgo.Opt, error) {
	var opts []kgo.Opt
	if s.KafkaTLS {
		config, err := s.kafkaTLS()
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.DialTLSConfig(config))
	} else if s.KafkaTLSCA != "" {
		return nil, errors.New("COUNTER_KAFKA_TLS_CA is set, but COUNTER_KAFKA_TLS is off: set COUNTER_KAFKA_TLS=on")
	} else if s.KafkaTLSCert+s.KafkaTLSKey != "" {
		return nil, errors.New("a client certificate is given, but COUNTER_KAFKA_TLS is off: set COUNTER_KAFKA_TLS=on")
	} else {
		opts = append(opts, LoopbackDialer(dialTimeout))
	}

	if s.KafkaRack != "" {
		opts = append(opts, kgo.Rack(s.KafkaRack))
	}

	mechanism, err := s.kafkaSASL()
	if err != nil {
		return nil, err
	}
	if mechanism != nil {
		opts = append(opts, kgo.SASL(mechanism))
	}
	return opts, nil
}

// embeddedBroker returns the default of KAFKA_BROKERS: the address of the embedded
// broker. If that broker's port is 0, the system chooses a free port, which other programs cannot know.
// The default is then localhost:9094, where a broker usually listens.
func embeddedBroker(s *Settings) string {
	if _, port, err := net.SplitHostPort(s.KafkaAddr); err == nil && strings.Trim(port, "0") == "" {
		return "localhost:9094"
	}
	return s.KafkaAddr
}

// localBrokers returns the list that COUNTER_LOCALHOST_BROKERS replaces: the brokers if all are at localhost, and
// otherwise a list that nobody reads.
func localBrokers(s *Settings) *[]string {
	for _, broker := range s.Brokers {
		host, _, _ := net.SplitHostPort(broker)
		if ip := net.ParseIP(host); !strings.EqualFold(host, "localhost") && !ip.IsLoopback() && !ip.IsUnspecified() {
			return new([]string)
		}
	}
	return &s.Brokers
}

// BrokersAreEmbedded reports whether KAFKA_BROKERS names the embedded broker, as it does
// by default.
func (s Settings) BrokersAreEmbedded() bool {
	var embedded Settings
	err := brokers(func(s *Settings) *[]string { return &s.Brokers }).set(&embedded, embeddedBroker(&s))
	return err == nil && slices.Equal(embedded.Brokers, s.Brokers)
}

// kafkaSASL returns the mechanism by which the process authenticates, or nil if the process uses no SASL.
func (s Settings) kafkaSASL() (sasl.Mechanism, error) {
	const named = "COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD, or COUNTER_KAFKA_SECRET"
	anonymous := s.KafkaUser == "" && s.KafkaPassword == "" && s.KafkaSecret == ""
	switch {
	case s.KafkaSASL == "none" && !anonymous:
		return nil, errors.New("credentials for Kafka are given, but COUNTER_KAFKA_SASL is none: " +
			"set it to plain, scram-sha-256 or scram-sha-512 to use " + named)
	case s.KafkaSASL == "none":
		return nil, nil
	case s.KafkaSASL == "aws-msk-iam" && !anonymous:
		return nil, errors.New("COUNTER_KAFKA_SASL is aws-msk-iam, which uses none of COUNTER_KAFKA_USER, " +
			"COUNTER_KAFKA_PASSWORD and COUNTER_KAFKA_SECRET: remove them")
	case s.KafkaSASL == "aws-msk-iam" && !s.KafkaTLS:
		return nil, errors.New("COUNTER_KAFKA_SASL is aws-msk-iam, which needs TLS: set COUNTER_KAFKA_TLS=on, too")
	case s.KafkaSASL == "aws-msk-iam":
		return iam.Mechanism()
	case s.KafkaSecret != "" && s.KafkaUser+s.KafkaPassword != "":
		return nil, errors.New("the Kafka credentials are given twice, in COUNTER_KAFKA_SECRET and directly: " +
			"remove COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD")
	case s.KafkaSecret == "" && (s.KafkaUser == "" || s.KafkaPassword == ""):
		return nil, fmt.Errorf("the Kafka user or password is missing, although COUNTER_KAFKA_SASL is %s: set %s",
			s.KafkaSASL, named)
	}
	if s.KafkaSASL == "plain" {
		return plain.Plain(func(ctx context.Context) (plain.Auth, error) {
			c, err := s.credentials(ctx)
			return plain.Auth{User: c.Username, Pass: c.Password}, err
		}), nil
	}
	login := func(ctx context.Context) (scram.Auth, error) {
		c, err := s.credentials(ctx)
		return scram.Auth{User: c.Username, Pass: c.Password}, err
	}
	if s.KafkaSASL == "scram-sha-256" {
		return scram.Sha256(login), nil
	}
	return scram.Sha512(login), nil
}

// credentials returns the user name and the password for a new connection.
func (s Settings) credentials(ctx context.Context) (credentials, error) {
	if s.KafkaSecret != "" {
		return readSecret(ctx, s.KafkaSecret)
	}
	return credentials{s.KafkaUser, s.KafkaPassword}, nil
}
