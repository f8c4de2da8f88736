package main_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"distributed-counter/internal/testing/kafkatest"
)

// The program for Lambda connects to a broker that requires a client certificate and a password.
func TestLambdaWithTLSAndSASL(t *testing.T) {
	c := kafkatest.NewCertificate(t, time.Hour)
	kafka := broker(t, kfake.TLS(c.Config),
		kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-512", "counter", "correct horse"))
	lambda := newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA="+c.Cert, "COUNTER_KAFKA_TLS_CERT="+c.Cert, "COUNTER_KAFKA_TLS_KEY="+c.Key,
		"COUNTER_KAFKA_SASL=scram-sha-512", "COUNTER_KAFKA_USER=counter", "COUNTER_KAFKA_PASSWORD=correct horse")...)
	if a := lambda.invoke("like", event(t, "rest-api.json", nil), time.Minute); a.StatusCode != 200 {
		t.Errorf("%d %s, error %q; want 200", a.StatusCode, a.Body, a.failed)
	}
	got := likesIn(t, kafka, kgo.DialTLSConfig(c.Config),
		kgo.SASL(scram.Auth{User: "counter", Pass: "correct horse"}.AsSha512Mechanism()))
	if diff := cmp.Diff(map[string]int{cat: 1}, got); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}
