package main_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
)

// fleet holds the settings that the programs of one test share.
type fleet struct {
	*testing.T
	api, gateway string // addresses
	environ      []string
}

// newFleet returns a fleet with free ports, short panes and the given brokers. No program runs yet.
func newFleet(t *testing.T, brokers ...string) *fleet {
	f := &fleet{T: t, api: freeAddr(t), gateway: freeAddr(t)}
	f.environ = []string{
		"COUNTER_API_ADDR=" + f.api, "COUNTER_GATEWAY_ADDR=" + f.gateway, "KAFKA_BROKERS=" + strings.Join(brokers, ","),
		"COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_KAFKA_ADDR=127.0.0.1:0", "COUNTER_STORE=memory",
		"COUNTER_PANE=300ms", "COUNTER_GRACE=2s", "COUNTER_API_DEADLINE=1900ms", "COUNTER_IDLE_AFTER=100ms",
	}
	return f
}

// newFleetWithKafka is like newFleet, but also starts a broker.
func newFleetWithKafka(t *testing.T) *fleet {
	return newFleet(t, kafkatest.Start(t).ListenAddrs()...)
}

func freeAddr(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

func (f *fleet) command(name string, environ ...string) *exec.Cmd {
	return program(f.T, name, slices.Concat(f.environ, environ)...)
}

// start starts a command, which runs until the returned function is called or the test ends.
func (f *fleet) start(cmd *exec.Cmd) (stop func()) {
	f.Helper()
	cmd.Stderr = f.Output()
	if err := cmd.Start(); err != nil {
		f.Fatal(err)
	}
	stop = func() {
		if cmd.ProcessState == nil {
			_ = cmd.Process.Signal(os.Interrupt)
			_ = cmd.Wait()
		}
	}
	f.Cleanup(stop)
	return stop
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
		fmt.Fprintf(conn, "%s HTTP/1.0\r\nIdempotency-Key: %s\r\nContent-Length: 0\r\n\r\n", request, key)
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

// build builds a program with further flags, and returns its name for [fleet.command].
func (f *fleet) build(name, source string, flags ...string) string {
	f.Helper()
	args := slices.Concat([]string{"build", "-o", filepath.Join(built, name)}, flags, []string{source})
	if out, err := exec.CommandContext(f.Context(), "go", args...).CombinedOutput(); err != nil {
		f.Fatalf("build %s: %v\n%s", name, err, out)
	}
	return name
}

// The API cannot run as a server if it is built for Lambda, with the tag lambda.norpc. Built
// without that tag, it takes likes.
func TestRemedyForTheLambdaBuild(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f := newFleetWithKafka(t)
	f.refuses(f.command(f.build("lambda", "../functions", "-tags", "lambda.norpc")), "build without the tag lambda.norpc")
	for _, name := range []string{"functions", "processor", "gateway"} { // TestMain has built them without tags
		f.start(f.command(name))
	}
	f.like(1)
	f.recount(1)
}

// The command "healthcheck" cannot find a running program if COUNTER_ADMIN_ADDR has port 0, which stands for
// any free port. The command succeeds when it is given the address on which the program listens.
func TestRemedyForAHealthcheck(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	check := func(environ ...string) *exec.Cmd {
		cmd := f.command("standalone", environ...)
		cmd.Args = append(cmd.Args, "healthcheck")
		return cmd
	}
	admin := freeAddr(t)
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
	later := f.build("later", "../processor", "-overlay", laterFormat(t))
	f.start(f.command("functions"))
	f.start(f.command("gateway"))
	stop := f.start(f.command(later))
	f.like(1)
	f.recount(1)
	stop()
	admin := freeAddr(t)
	stop = f.start(f.command("processor", "COUNTER_ADMIN_ADDR="+admin))
	f.like(2)
	f.ask(admin, "GET /readyz", "none", "start the version that wrote it")
	stop()
	f.start(f.command(later))
	f.like(3)
	f.recount(3)
}

// laterFormat returns a file for "go build -overlay". The overlay raises the format version of a
// video's record beyond all that are in use.
func laterFormat(t *testing.T) (overlay string) {
	const source = "../processor/window/video.go"
	constant := regexp.MustCompile(`\bvideoVersion += `)
	code, err := os.ReadFile(source)
	if err != nil || !constant.Match(code) {
		t.Fatalf("%s: %v, want a file with %q", source, err, constant)
	}
	dir := t.TempDir()
	changed, overlay := filepath.Join(dir, "video.go"), filepath.Join(dir, "overlay.json")
	replace, _ := json.Marshal(map[string]any{"Replace": map[string]string{source: changed}})
	for name, text := range map[string]string{
		changed: constant.ReplaceAllString(string(code), "${0}4 + "), overlay: string(replace),
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return overlay
}
