package main_test

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
)

var tickets = auth.Tickets{Secret: strings.Repeat("t", 32)}

func ticketOf(kind auth.Kind) string {
	ticket, _ := tickets.Sign(kind, "live", time.Now().Add(time.Hour))
	return ticket
}

func hearts(count int, ticket string) string {
	return fmt.Sprintf(`{"likes":[{"video":"live","count":%d,"key":%q,"ticket":%q}]}`, count, rand.Text(), ticket)
}

// A page sends hearts as plain text, which needs no preflight, and must be able to read each answer.
func TestLambdaTakesHearts(t *testing.T) {
	extension := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"SecretString":%q}`, tickets.Secret)
	}))
	defer extension.Close()
	address, _ := url.Parse(extension.URL)
	const origin = "https://site.example"
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=off", "COUNTER_API_ORIGINS="+origin, "COUNTER_TICKET_SECRET_ID=tickets",
		"PARAMETERS_SECRETS_EXTENSION_HTTP_PORT="+address.Port())...)
	for kind, want := range map[auth.Kind]int{auth.HeartsAndSee: 200, auth.LikeAndSee: 403} {
		a := lambda.invoke("hearts", event(t, "rest-api.json", func(e map[string]any) {
			routed("/likes", "dev", "/likes", "")(e)
			e["body"] = hearts(7, ticketOf(kind))
			for name, value := range map[string]string{"Origin": origin, "Content-Type": "text/plain;charset=UTF-8"} {
				e["headers"].(map[string]any)[name] = value
				e["multiValueHeaders"].(map[string]any)[name] = []string{value}
			}
		}), time.Minute)
		if a.StatusCode != want || a.header("Access-Control-Allow-Origin") != origin {
			t.Errorf("the kind %q: %d %s %v, error %q; want %d for the page", kind, a.StatusCode, a.Body, a.MultiValueHeaders, a.failed, want)
		}
	}
	if got := recordsIn(t, kafka); len(got) != 1 || !strings.Contains(fmt.Sprintf("%s", got[0].Headers), "{count 7}") {
		t.Errorf("got the records %v, want one of seven likes", got)
	}
}

// BenchmarkHearts compares the CPU time of an API server for the same taps, as hearts and as single likes. Both have
// a ticket and a key. A stream is long, so the server's start and the visitors' first requests are left out.
func BenchmarkHearts(b *testing.B) {
	forHearts, forLikes := ticketOf(auth.HeartsAndSee), ticketOf(auth.LikeAndSee)
	var ofHearts, ofLikes float64
	for b.Loop() {
		ofHearts += cpuSecondsOfTap(b, tapsInHearts, func(api string) *http.Request {
			r, _ := http.NewRequest("POST", api+"/likes", strings.NewReader(hearts(tapsInHearts, forHearts)))
			r.Header.Set("Content-Type", "text/plain;charset=UTF-8")
			return r
		})
		ofLikes += cpuSecondsOfTap(b, 1, func(api string) *http.Request {
			r, _ := http.NewRequest("POST", api+"/videos/live/likes?ticket="+forLikes, nil)
			r.Header.Set("Idempotency-Key", rand.Text())
			return r
		})
	}
	b.ReportMetric(1e6*ofHearts/float64(b.N), "cpu-µs/heart")
	b.ReportMetric(1e6*ofLikes/float64(b.N), "cpu-µs/like")
	b.ReportMetric(ofHearts/ofLikes, "hearts/likes")
}

const (
	visitors    = 1000
	tapsASecond = 5
	tapsEach    = 16 * tapsASecond
	warmUp      = 3 * time.Second
	// tapsInHearts is what the client gathers while a visitor keeps tapping: see gatherFor in web/client/src/taps.ts.
	tapsInHearts = 2 * tapsASecond
)

var cpuSeconds = regexp.MustCompile(`(?m)^process_cpu_seconds_total (.+)$`)

// cpuSecondsOfTap starts a server, and lets each visitor tap, over a connection of their own.
func cpuSecondsOfTap(b *testing.B, tapsInRequest int, request func(api string) *http.Request) float64 {
	kafka := kafkatest.Start(b, kfake.SeedTopics(3, topic), kfake.BlackholeProduce())
	addresses := program.FreeAddrs(b, 2)
	address, admin := addresses[0], addresses[1]
	cmd := program.Command(b, filepath.Join(program.Shared(b, "./functions"), "functions"),
		"KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_ADDR="+address, "COUNTER_ADMIN_ADDR="+admin,
		"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s", "COUNTER_TICKET_SECRET="+tickets.Secret)
	server := program.Start(b, cmd)
	server.Line(b, "taking likes")
	every := time.Duration(tapsInRequest) * time.Second / tapsASecond
	begin := time.Now()
	var taps atomic.Int64
	var all sync.WaitGroup
	for visitor := range visitors {
		all.Go(func() {
			client := http.Client{Transport: &http.Transport{}}
			defer client.CloseIdleConnections()
			for i := range tapsEach / tapsInRequest {
				time.Sleep(time.Until(begin.Add(time.Duration(i*visitors+visitor) * every / visitors)))
				r := request("http://" + address)
				r.Header.Set("Origin", "http://127.0.0.1")
				resp, err := client.Do(r)
				if err != nil {
					b.Error(err)
					return
				}
				answer, _ := io.ReadAll(resp.Body)
				resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					b.Errorf("%d %s", resp.StatusCode, answer)
					return
				}
				taps.Add(int64(tapsInRequest))
			}
		})
	}
	used := func() float64 {
		metrics := program.Await(b, "http://"+admin+"/metrics", "process_cpu_seconds_total")
		seconds, err := strconv.ParseFloat(cpuSeconds.FindStringSubmatch(metrics)[1], 64)
		if err != nil {
			b.Fatal(err)
		}
		return seconds
	}
	time.Sleep(warmUp)
	before := used()
	taps.Store(0)
	all.Wait()
	return (used() - before) / float64(taps.Load())
}
