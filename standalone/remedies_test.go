package main_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/fleettest/stacktest"
)

// fleet holds the settings that the programs of one test share.
type fleet struct {
	*testing.T
	api, gateway string // addresses
	environ      []string
}

// newFleet returns a fleet with free ports, short panes and the given brokers. No program runs yet.
func newFleet(t *testing.T, brokers ...string) *fleet {
	at := program.FreeAddrs(t, 2)
	f := &fleet{T: t, api: at[0], gateway: at[1]}
	f.environ = stacktest.Environ("COUNTER_API_ADDR="+f.api, "COUNTER_GATEWAY_ADDR="+f.gateway,
		"KAFKA_BROKERS="+strings.Join(brokers, ","), "COUNTER_STORE=memory")
	return f
}

// newFleetWithKafka is like newFleet, but also starts a broker.
func newFleetWithKafka(t *testing.T) *fleet {
	return newFleet(t, kafkatest.Start(t).ListenAddrs()...)
}

func (f *fleet) command(name string, environ ...string) *exec.Cmd {
	if filepath.Base(name) != "standalone" { // the separate programs run as in production
		environ = append([]string{"COUNTER_TRIAL="}, environ...)
	}
	return command(f.T, name, slices.Concat(f.environ, environ)...)
}

// start starts a command, which runs until the test ends.
func (f *fleet) start(cmd *exec.Cmd) *program.Process { return program.Start(f.T, cmd) }

// stop interrupts a process, and waits until it has ended.
func (f *fleet) stop(p *program.Process) {
	p.Signal(f.T, syscall.SIGINT)
	<-p.Ended
}

// refuses checks that a command fails and that its output contains the given remedy.
func (f *fleet) refuses(cmd *exec.Cmd, remedy string) {
	f.Helper()
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), remedy) {
		f.Fatalf("%s: %v, printed %q, want an error with %q", cmd.Path, err, out, remedy)
	}
}

// ask repeats a request until the answer contains the wanted text. Every attempt has the same
// idempotency key, so a like counts once, however often it is sent.
//
// ask connects from the calling goroutine, because a test may have moved that goroutine's thread into
// a separate network namespace. The test's programs then run in that namespace, and other threads
// cannot reach them.
func (f *fleet) ask(addr, request, key, want string) {
	f.Helper()
	once := func() string {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err.Error()
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: %s\r\nContent-Length: 0\r\n\r\n", request, key)
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			return err.Error()
		}
		defer answer.Body.Close()
		body, _ := io.ReadAll(answer.Body)
		return string(body)
	}
	for got, end := once(), time.Now().Add(time.Minute); !strings.Contains(got, want); got = once() {
		if time.Now().After(end) {
			f.Fatalf("%s: %s, want %q in it", request, got, want)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// like sends the n-th like.
func (f *fleet) like(n int) {
	f.Helper()
	f.ask(f.api, "POST /videos/cat/likes", fmt.Sprint(n), "new video")
}

// recount waits until the gateway has a final count with the total n.
func (f *fleet) recount(n int) {
	f.Helper()
	f.ask(f.gateway, "GET /videos/cat/likes/history", "none", fmt.Sprintf(`"total":%d`, n))
	f.ask(f.gateway, "GET /videos/cat/likes", "none", fmt.Sprintf(`"total":%d,`, n))
}

// build builds a program with further flags, and returns its path for [fleet.command].
func (f *fleet) build(name string, flags ...string) string {
	f.Helper()
	return filepath.Join(program.Build(f.T, append(flags, "./"+name)...), name)
}

// The API cannot run as a server if it is built for Lambda, with the tag lambda.norpc. Built
// without that tag, it takes likes.
func TestRemedyForTheLambdaBuild(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f := newFleetWithKafka(t)
	f.refuses(f.command(f.build("functions", "-tags", "lambda.norpc")), "build without the tag lambda.norpc")
	for _, name := range []string{"functions", "processor", "gateway"} {
		f.start(f.command(name))
	}
	f.like(1)
	f.recount(1)
}

// The command "healthcheck" cannot find a running program if COUNTER_ADMIN_ADDR has port 0, which stands for
// any free port. The command succeeds when it is given the address on which the program listens.
func TestRemedyForAHealthcheck(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f := newFleet(t)
	check := func(environ ...string) *exec.Cmd {
		cmd := f.command("standalone", environ...)
		cmd.Args = append(cmd.Args, "healthcheck")
		return cmd
	}
	admin := program.FreeAddr(t)
	f.start(f.command("standalone", "COUNTER_ADMIN_ADDR="+admin))
	f.ask(admin, "GET /readyz", "none", `{"ok":true`)
	f.refuses(check(), "set COUNTER_ADMIN_ADDR to the address at which the program serves health")
	if out, err := check("COUNTER_ADMIN_ADDR=" + admin).CombinedOutput(); err != nil {
		t.Errorf("the health check: %v, printed %q", err, out)
	}
	f.like(1)
	f.recount(1)
}

// A later version of the processor has written the changelog in a format that this version cannot read. After a
// downgrade, new likes wait in Kafka. When the later version is started again, it counts them.
func TestRemedyForALaterVersion(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f := newFleetWithKafka(t)
	later := f.build("processor", program.Overlay(t, laterFormat))
	f.start(f.command("functions"))
	f.start(f.command("gateway"))
	processor := f.start(f.command(later))
	f.like(1)
	f.recount(1)
	f.stop(processor)
	admin := program.FreeAddr(t)
	processor = f.start(f.command("processor", "COUNTER_ADMIN_ADDR="+admin))
	f.like(2)
	f.ask(admin, "GET /readyz", "none", "start the version that wrote it")
	f.stop(processor)
	f.start(f.command(later))
	f.like(3)
	f.recount(3)
}

// laterFormat raises the format version of a video's record beyond all that are in use.
var laterFormat = program.Edit{File: "processor/window/video.go", From: "videoVersion         = ", To: "videoVersion = 4 + "}
