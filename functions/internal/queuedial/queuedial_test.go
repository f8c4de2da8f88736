package queuedial

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/kafkatest"
)

// piped returns a Dialer, and the brokers' ends of its connections.
func piped(t *testing.T) (*Dialer, chan net.Conn) {
	ends := make(chan net.Conn, 10)
	d := New(func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go io.Copy(io.Discard, far)
		ends <- far
		return near, nil
	}, time.Second, "test")
	t.Cleanup(d.Close)
	return d, ends
}

func dialInVain(t *testing.T, d *Dialer, want error) {
	t.Helper()
	if _, err := d.Dial(t.Context(), "tcp", "broker"); !errors.Is(err, want) {
		t.Fatalf("Dial: %v, want %v", err, want)
	}
}

// admitted returns both ends of a connection that has waited for its turn, after its first answer.
func admitted(t *testing.T, d *Dialer, ends chan net.Conn) (client, broker net.Conn) {
	t.Helper()
	dialInVain(t, d, errWaiting)
	broker = <-ends
	go io.WriteString(broker, "hello")
	client, err := d.Dial(t.Context(), "tcp", "broker")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	answer := make([]byte, len("hello"))
	if _, err := io.ReadFull(client, answer); err != nil || string(answer) != "hello" {
		t.Fatalf("read %q, %v; want hello", answer, err)
	}
	return client, broker
}

func TestWhatEndsTheWait(t *testing.T) {
	for name, tc := range map[string]struct {
		meanwhile func(open, waiting net.Conn)
		redials   int
	}{
		"not a while":          {func(_, _ net.Conn) { time.Sleep(Patience / 2) }, 0},
		"the end of patience":  {func(_, _ net.Conn) { time.Sleep(Patience) }, 1},
		"the broker's closing": {func(_, waiting net.Conn) { waiting.Close() }, 1},
		"the silence of an open connection": {func(open, _ net.Conn) {
			_ = open.SetReadDeadline(time.Now())
			_, _ = open.Read(make([]byte, 1))
		}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			d, ends := piped(t)
			open, _ := admitted(t, d, ends)
			dialInVain(t, d, errWaiting)
			tc.meanwhile(open, <-ends)
			synctest.Wait()
			dialInVain(t, d, errWaiting)
			if len(ends) != tc.redials {
				t.Errorf("%s: %d new connections, want %d", name, len(ends), tc.redials)
			}
		})
	}
}

func TestAnswerThatCameDuringAFreeze(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, ends := piped(t)
		client, broker := admitted(t, d, ends)
		_ = client.SetReadDeadline(time.Now().Add(time.Second))
		go io.WriteString(broker, "x")
		time.Sleep(2 * Patience)
		for _, want := range []error{nil, os.ErrDeadlineExceeded} {
			if _, err := client.Read(make([]byte, 1)); !errors.Is(err, want) {
				t.Errorf("Read: %v, want %v", err, want)
			}
		}
	})
}

// TCP repeats its attempt ever more rarely, so a new dial finds a returning host sooner.
func TestHostThatIsGoneIsDialedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dials atomic.Int32
		d := New(func(ctx context.Context, _, _ string) (net.Conn, error) {
			dials.Add(1)
			<-ctx.Done()
			return nil, ctx.Err()
		}, time.Second, "test")
		dialInVain(t, d, errUnreachable)
		dialInVain(t, d, errUnreachable)
		if n := dials.Load(); n != 2 {
			t.Errorf("%d dials, want 2", n)
		}
	})
}

func TestHandshakeOfTLSWaits(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0") // it accepts nothing
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	secure := &tls.Dialer{Config: kafkatest.NewCertificate(t, time.Hour).Config}
	d := New(secure.DialContext, 50*time.Millisecond, "test")
	defer d.Close()
	for range 100 { // a busy machine may not connect in time
		if _, err = d.Dial(t.Context(), "tcp", listener.Addr().String()); errors.Is(err, errWaiting) {
			return
		}
	}
	t.Errorf("Dial: %v, want %v", err, errWaiting)
}
