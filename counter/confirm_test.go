package main

import (
	"bytes"
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/fleettest"
)

// Ctrl-C ends a command that waits for an answer.
func TestInterruptTheQuestion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terminal, keyboard := io.Pipe()
		defer keyboard.Close() // ends the read, which would outlive the command
		ctx, interrupt := context.WithCancel(t.Context())
		var printed bytes.Buffer
		ended := make(chan int, 1)
		go func() {
			ended <- run(ctx, []string{"republish"}, &console{in: terminal, out: io.Discard, err: &printed, environ: []string{"KAFKA_BROKERS=127.0.0.1:1"}})
		}()
		synctest.Wait()
		interrupt()
		if status := <-ended; status != exitUnknown || !strings.Contains(printed.String(), "interrupted, so nothing was changed") {
			t.Errorf("status %d, %s", status, printed.String())
		}
	})
}

func TestLogLinesAreNotForPeople(t *testing.T) {
	inSite(t, func(s *site) {
		for _, tc := range []struct {
			command, setting string
			attended         bool
			want, not        string
		}{
			{"republish --yes", "", false, ` level=INFO msg="running counts are being written again" user=uid:`, ""},
			{"republish --yes", "COUNTER_LOG_FORMAT=text", true, " level=INFO ", ""},
			{"republish --yes", "COUNTER_LOG_FORMAT=json", true, "\nrunning counts are being written again\n", "INFO"},
			{"erase --yes cat", "", true, "\nerased 1 video\n", "videos erased"},
		} {
			var out fleettest.Log
			c := &console{out: &out, err: &out, attended: tc.attended, environ: append([]string{tc.setting}, s.environ...),
				network: []kgo.Opt{kgo.Dialer(s.dial)}}
			status := run(s.Context(), strings.Fields(tc.command), c)
			if got := out.All(); status != exitGood || !strings.Contains(got, tc.want) || tc.not != "" && strings.Contains(got, tc.not) {
				t.Errorf("%+v: status %d: %s", tc, status, got)
			}
			time.Sleep(5 * time.Second)
		}
	})
}
