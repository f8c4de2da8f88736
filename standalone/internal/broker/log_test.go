package broker

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
)

// If the broker reports a failure for every record, the log gets only one line for each kind of
// message and topic. The next such line comes 30 seconds later, with the number of skipped messages.
func TestBrokerLogIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := &brokerLog{log: slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{
			ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
				if a.Key == slog.TimeKey {
					return slog.Attr{}
				}
				return a
			}}))}
		full := errors.New("full")
		write := func() {
			for range 1000 {
				log.Logf(kfake.LogLevelWarn, "persist batch %s-%d: %v", "likes", 1, full)
				log.Logf(kfake.LogLevelWarn, "persist batch %s-%d: %v", "counts", 0, full)
				log.Logf(kfake.LogLevelError, "persist to disk: %v", full)
				log.Logf(kfake.LogLevelWarn, "a transaction was slow: %v", 7)
				log.Logf(kfake.LogLevelInfo, "not for operators")
			}
		}
		write()
		time.Sleep(30 * time.Second)
		write()
		want := []string{
			`level=WARN msg="persist batch likes-1: full"`,
			`level=WARN msg="persist batch counts-0: full"`,
			`level=ERROR msg="persist to disk: full"`,
			`level=WARN msg="persist batch likes-1: full" skipped=999`,
			`level=WARN msg="persist batch counts-0: full" skipped=999`,
			`level=ERROR msg="persist to disk: full" skipped=999`,
		}
		if diff := cmp.Diff(want, strings.Split(strings.TrimSpace(out.String()), "\n")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
		for i := range 5000 { // as if clients had created thousands of topics
			log.Logf(kfake.LogLevelWarn, "persist batch %s-%d: %v", fmt.Sprint("topic-", i), 0, full)
		}
		if n := len(log.kinds); n > maxRepeated {
			t.Errorf("the log remembers %d kinds of messages, want at most %d", n, maxRepeated)
		}
	})
}
