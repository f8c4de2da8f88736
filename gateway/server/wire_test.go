package server_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

var recordWire = flag.String("record", "", "save the bytes of the streams in testdata/wire/`VERSION`")

const (
	wireTotals = "/totals/stream?ids=cat,dog"
	wireCounts = "/videos/likes/stream?ids=cat,dog"
	wireOrigin = "https://good.example"
)

// The streams send the bytes that each release has sent, from the status line to the end of the response. Only the
// order of the headers and the bounds of the chunks are free.
func TestWireOfEveryRelease(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.Origins = []string{wireOrigin} })
		defer g.stop()
		w.final(0, "cat", 12, 40)
		w.running("cat", 5, 45)
		time.Sleep(time.Second)

		taps := openTaps(w, func() (net.Conn, error) { return g.net.DialContext(context.Background(), "", "") })
		defer taps.close()
		after := func(d time.Duration, step string) {
			time.Sleep(d)
			synctest.Wait()
			taps.note(step)
		}
		after(time.Second, "the start")
		w.running("cat", 6, 46)
		after(time.Second, "a like")
		w.running("cat", 7, 46)
		w.running("owl", 1, 1)
		after(time.Second, "a count with the same total, and a like of another video")
		w.final(1, "dog", 3, 3)
		after(time.Second, "a final count")
		after(22*time.Second, "a quiet time")
		w.cut(true)
		w.cluster.Close()
		after(20*time.Second, "the loss of Kafka")
		g.stop()
		after(time.Second, "the stop")
		compareWire(t, "fake-time.txt", wireAsOf.ReplaceAllString(taps.String(), "$1<time>"))
	})
}

// A gateway may write to a socket in another way than to a pipe, so this test uses TCP. Its time is real, so it leaves
// out what takes long, and waits for each event.
func TestWireOfEveryReleaseOverTCP(t *testing.T) {
	race.SkipShort(t)
	w := &world{T: t, topics: likes.DefaultTopics(), cluster: kafkatest.StartInMemory(t)}
	w.client = w.cluster.Client(kgo.ProducerLinger(0))
	w.create()
	w.running("cat", 5, 45)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	g := w.gateway(func(c *server.Config) { c.Listener, c.Origins = listener, []string{wireOrigin} })
	defer g.stop()
	g.http = &http.Client{Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("tcp", listener.Addr().String())
	}}}
	awaitWire(t, "fresh totals", func() bool {
		_, body := g.get("GET", "/totals?ids=cat")
		return strings.Contains(body, `"cat":45`) && strings.Contains(body, `"stale":false`)
	})

	taps := openTaps(w, func() (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) })
	defer taps.close()
	until := func(step string, done func(wireResponse) bool) {
		for _, c := range taps {
			awaitWire(t, step+" of "+c.name, func() bool { return done(c.response()) })
		}
		taps.note(step)
	}
	hasTotal := func(n int) func(wireResponse) bool {
		event := regexp.MustCompile(fmt.Sprintf(`"(cat|dog|total)":%d\b.*\n\n`, n))
		return func(r wireResponse) bool { return r.complete || event.MatchString(r.body) }
	}
	until("the start", hasTotal(45))
	w.running("cat", 6, 46)
	until("a like", hasTotal(46))
	w.final(1, "dog", 3, 77)
	until("a final count", hasTotal(77))
	g.stop()
	until("the stop", func(r wireResponse) bool { return r.closed })
	compareWire(t, "tcp.txt", wireTime.ReplaceAllString(withoutLaterHeartbeats(taps.String()), "<time>"))
}

// withoutLaterHeartbeats removes the heartbeats that only a slow run lasts long enough to get.
func withoutLaterHeartbeats(transcript string) string {
	var kept strings.Builder
	seen := false
	for line := range strings.Lines(transcript) {
		named := strings.HasPrefix(line, `"event: heartbeat\n`)
		if line == `":\n\n"`+"\n" || named && seen {
			continue
		}
		seen = named || seen && !strings.HasPrefix(line, "== ")
		kept.WriteString(line)
	}
	return kept.String()
}

func awaitWire(t *testing.T, what string, done func() bool) {
	t.Helper()
	for began := time.Now(); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// These match what differs from run to run.
var (
	wireAsOf  = regexp.MustCompile(`(as_of\\":\\")` + wireTime.String())
	wireTime  = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z`)
	wireRetry = regexp.MustCompile(`^retry: [1-4]\d{3}\n`)
	wireDate  = regexp.MustCompile(`^Date: \w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT$`)
)

// compareWire compares a transcript with the file of that name of each release.
func compareWire(t *testing.T, name, got string) {
	t.Helper()
	if *recordWire != "" {
		dir := filepath.Join("testdata/wire", *recordWire)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if err != nil {
			t.Fatal(err)
		}
		_, err = f.WriteString(got)
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	files, err := filepath.Glob("testdata/wire/*/" + name)
	if err != nil || len(files) == 0 {
		t.Fatalf("recordings: %q, %v, want at least one", files, err)
	}
	for _, file := range files {
		recorded, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		// The charset is an intended difference: without it, Python reads a stream as Latin-1.
		recorded = bytes.ReplaceAll(recorded, []byte("Type: text/event-stream\n"), []byte("Type: text/event-stream; charset=utf-8\n"))
		today := strings.Split(got, "\n\n")
		for want := range strings.SplitSeq(string(recorded), "\n\n") {
			title, _, _ := strings.Cut(want, "\n")
			i := slices.IndexFunc(today, func(s string) bool { return strings.HasPrefix(s, title+"\n") })
			switch {
			case want == "":
			case i < 0:
				t.Errorf("%s: the test does not send %s", file, title)
			case today[i] != want:
				t.Errorf("%s: got\n%s\n\nwant\n%s", file, today[i], want)
			}
		}
	}
}

// wireTap is a connection that has sent one request, and keeps every byte that it receives.
type wireTap struct {
	t    *testing.T
	name string // the request in one line
	conn net.Conn
	done chan struct{} // closed when the connection has ended

	steps strings.Builder // what has arrived in each step
	noted wireResponse    // the response at the last step

	mu  sync.Mutex // guards what follows
	raw []byte
	err error // why the connection ended; nil while it is open
}

type wireTaps []*wireTap

// openTaps requests both streams in each way, each on a connection of its own.
func openTaps(w *world, dial func() (net.Conn, error)) (taps wireTaps) {
	for _, path := range []string{wireTotals, wireCounts} {
		for _, request := range [][]string{
			{"GET " + path + " HTTP/1.1"},
			{"GET " + path + "&heartbeat=1 HTTP/1.1", "Origin: " + wireOrigin, "Accept: text/event-stream", "Accept-Encoding: gzip"},
			{"GET " + path + " HTTP/1.1", "Origin: https://unlisted.example"},
			{"GET " + path + " HTTP/1.1", "Connection: close"},
			{"GET " + path + " HTTP/1.0"},
			{"GET " + path + " HTTP/1.0", "Connection: keep-alive", "Origin: " + wireOrigin},
			{"HEAD " + path + " HTTP/1.1"},
			{"HEAD " + path + " HTTP/1.1", "Origin: " + wireOrigin},
		} {
			conn, err := dial()
			if err != nil {
				w.Fatal(err)
			}
			c := &wireTap{t: w.T, name: strings.Join(request, " | "), conn: conn, done: make(chan struct{})}
			go c.read()
			if _, err := io.WriteString(conn, strings.Join(request, "\r\n")+"\r\nHost: gateway\r\n\r\n"); err != nil {
				w.Fatal(err)
			}
			taps = append(taps, c)
		}
	}
	return taps
}

func (c *wireTap) read() {
	defer close(c.done)
	buf := make([]byte, 4096)
	for {
		n, err := c.conn.Read(buf)
		c.mu.Lock()
		c.raw = append(c.raw, buf[:n]...)
		c.err = err
		c.mu.Unlock()
		if err != nil {
			return
		}
	}
}

func (taps wireTaps) close() {
	for _, c := range taps {
		c.conn.Close()
		<-c.done
	}
}

// note adds what has arrived since the last step to each transcript, with one quoted line for each event.
func (taps wireTaps) note(step string) {
	for _, c := range taps {
		r := c.response()
		fmt.Fprintf(&c.steps, "-- after %s\n", step)
		for _, event := range strings.SplitAfter(r.body[len(c.noted.body):], "\n\n") {
			if event != "" {
				fmt.Fprintf(&c.steps, "%q\n", wireRetry.ReplaceAllString(event, "retry: <1000 to 4999>\n"))
			}
		}
		if r.complete && !c.noted.complete {
			c.steps.WriteString("the response is complete\n")
		}
		if r.closed && !c.noted.closed {
			c.steps.WriteString("the connection is closed\n")
		}
		c.noted = r
	}
}

// String returns the transcripts, each followed by an empty line.
func (taps wireTaps) String() string {
	var all strings.Builder
	for _, c := range taps {
		fmt.Fprintf(&all, "== %s\n%s\n%s\n", c.name, strings.Join(c.noted.head, "\n"), c.steps.String())
	}
	return all.String()
}

// wireResponse is as much of a response as has arrived.
type wireResponse struct {
	head     []string // the status line, and then the sorted headers
	body     string   // without the framing of chunks
	complete bool     // whether the framing says that the response is over
	closed   bool     // whether the gateway has closed the connection
}

// response parses the bytes so far. It does not use net/http, which hides some headers and forgives some framing.
func (c *wireTap) response() wireResponse {
	c.mu.Lock()
	raw, ended := bytes.Clone(c.raw), c.err
	c.mu.Unlock()
	if ended != nil && !errors.Is(ended, io.EOF) {
		c.t.Fatalf("%s: the connection has ended with %v, want EOF", c.name, ended)
	}
	r := wireResponse{closed: ended != nil}
	head, rest, found := strings.Cut(string(raw), "\r\n\r\n")
	if !found {
		return r
	}
	r.head = strings.Split(head, "\r\n")
	for i, line := range r.head {
		r.head[i] = wireDate.ReplaceAllString(line, "Date: <date>")
	}
	slices.Sort(r.head[1:])
	switch {
	case strings.HasPrefix(c.name, "HEAD "):
		r.body, r.complete = rest, true
	case slices.Contains(r.head, "Transfer-Encoding: chunked"):
		var err error
		r.body, r.complete, err = decodeWireChunks(rest)
		if err != nil {
			c.t.Fatalf("%s: %v in %q", c.name, err, rest)
		}
	default:
		r.body = rest
	}
	return r
}

// decodeWireChunks returns the data of all whole chunks, and whether the last chunk has arrived. It refuses extensions,
// trailers, and bytes after the last chunk.
func decodeWireChunks(rest string) (data string, complete bool, err error) {
	for {
		line, after, found := strings.Cut(rest, "\r\n")
		if !found {
			return data, false, nil
		}
		size, err := strconv.ParseUint(line, 16, 24)
		if err != nil {
			return "", false, fmt.Errorf("read the size of a chunk: %w", err)
		}
		if len(after) < int(size)+len("\r\n") {
			return data, false, nil
		}
		data += after[:size]
		rest, found = strings.CutPrefix(after[size:], "\r\n")
		switch {
		case !found:
			return "", false, errors.New("a chunk does not end with CRLF")
		case size == 0 && rest != "":
			return "", false, errors.New("bytes follow the last chunk")
		case size == 0:
			return data, true, nil
		}
	}
}
