package api_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/functions/api"
)

// A failed login is reported with its remedy. A missing topic is no failure.
func TestAwaitLogin(t *testing.T) {
	cluster := broker(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "ann", "ann"), kfake.User("PLAIN", "guest", "guest"))
	misleading := broker(t)
	misleading.ControlKey(int16(kmsg.Metadata), func(req kmsg.Request) (kmsg.Response, error, bool) {
		misleading.KeepControl()
		brokers := []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: 1}}
		return &kmsg.MetadataResponse{Version: req.GetVersion(), Brokers: brokers}, nil, true
	})
	gone := broker(t)
	down := gone.ListenAddrs()
	gone.Close()
	for name, tc := range map[string]struct {
		brokers                 []string
		user, pass, topic, want string
	}{
		"the right password": {cluster.ListenAddrs(), "ann", "ann", topic, ""},
		"no topic yet":       {cluster.ListenAddrs(), "ann", "ann", "other", ""},
		"no Kafka":           {down, "ann", "ann", topic, "KAFKA_BROKERS"},
		"one broker is down": {append(down, cluster.ListenAddrs()...), "ann", "ann", topic, ""},
		"a wrong listener":   {misleading.ListenAddrs(), "", "", topic, "advertise"},
		"a wrong password":   {append(cluster.ListenAddrs(), down...), "ann", "guess", topic, "COUNTER_KAFKA_PASSWORD"},
		"no password":        {cluster.ListenAddrs(), "", "", topic, "COUNTER_KAFKA_PASSWORD"},
		"no permission":      {cluster.ListenAddrs(), "guest", "guest", topic, "grant this user Write"},
	} {
		cfg := api.Config{Deadline: time.Minute, Brokers: tc.brokers, Topic: tc.topic}
		if tc.user != "" {
			cfg.Kafka = []kgo.Opt{kgo.SASL(plain.Auth{User: tc.user, Pass: tc.pass}.AsMechanism())}
		}
		ctx, cancel := context.WithCancel(t.Context())
		newAPI(t, cfg).AwaitLogin(ctx, func(refused error) {
			if (refused == nil) != (tc.want == "") || refused != nil && !strings.Contains(refused.Error(), tc.want) {
				t.Errorf("%s: reported %v, want %q", name, refused, tc.want)
			}
			cancel()
		})
		if ctx.Err() == nil {
			t.Errorf("%s: nothing was reported", name)
		}
		cancel()
	}
}

// A broker stores a like, but its answer is lost, and then it does not know the topic. The API must
// not claim that the like is not stored.
func TestStoredLikeOfAnUnknownTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(cfg *api.Config) { cfg.Deadline = time.Minute })
		c := w.start(topic)
		produce := []kmsg.Key{kmsg.Produce}
		c.Fault(kfake.Fault{Keys: produce, Err: kerr.RequestTimedOut}, kfake.Fault{Keys: produce, Err: kerr.UnknownTopicOrPartition, Count: -1})
		answer, _ := w.like("cat")
		if text := body(t, answer); stored(c) != 1 || !strings.Contains(text, "no longer knows the topic") || !strings.Contains(text, "may or may not be stored") {
			t.Errorf("%d likes are stored, and the answer is %s; want 1, and no promise", stored(c), text)
		}
	})
}

// When the Kafka client finds that the topic was created again, at most one like is refused.
func TestTopicIsCreatedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		c := w.start(topic)
		w.like("cat")
		time.Sleep(5 * time.Second)
		if err := c.DeleteTopic(topic); err != nil {
			t.Fatal(err)
		}
		if err := c.CreateTopic(topic, 3, nil); err != nil {
			t.Fatal(err)
		}
		refused := 0
		for range 100 {
			time.Sleep(300 * time.Millisecond)
			if answer, _ := w.like("cat"); answer.Code != 200 {
				refused++
			}
		}
		if refused > 1 || stored(c) < 100-refused {
			t.Errorf("%d of 100 likes were refused and %d stored, want at most one refused:\n%s", refused, stored(c), &w.log)
		}
	})
}
