package load

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// If Kafka does not answer any more, SendBad gives up, so that a test can end.
func TestSendBadGivesUp(t *testing.T) {
	const topic = "likes"
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic))
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	broker.ControlKey(kmsg.Produce.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		broker.KeepControl()
		return nil, errors.New("the connection is lost"), true
	})
	l, err := New(Config{Log: filepath.Join(t.TempDir(), "answers.log")})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	l.giveUp = 100 * time.Millisecond
	done := make(chan error, 1)
	go func() { done <- l.SendBad(context.Background(), broker.ListenAddrs(), topic, time.Second) }()
	select {
	case err := <-done:
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("SendBad: got %v, want context.DeadlineExceeded", err)
		}
	case <-time.After(20 * time.Second):
		t.Fatal("SendBad still waits for an answer")
	}
}
