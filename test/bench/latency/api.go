package main

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/http/auth"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// Bounds of the HTTP client.
const (
	maxConnections = 256
	requestTimeout = 10 * time.Second
)

// viewer sends likes over HTTP, using at most maxConnections connections.
type viewer struct {
	url    string
	client *http.Client
	bearer string // a token; may be empty
}

// tokens is how the API under test verifies tokens.
var tokens = auth.Config{Issuer: "https://login.example", Audience: "likes",
	Secret: cryptorand.Text() + cryptorand.Text()}

func newViewer(url string) *viewer {
	return &viewer{url: url, client: &http.Client{
		Timeout:   requestTimeout,
		Transport: &http.Transport{MaxConnsPerHost: maxConnections, MaxIdleConnsPerHost: maxConnections},
	}}
}

// like sends a like, and returns once the server has acknowledged it.
func (v *viewer) like(ctx context.Context, video string) error {
	return v.post(ctx, "/videos/"+video+"/likes", nil)
}

func (v *viewer) post(ctx context.Context, path string, body []byte) error {
	return probe.Send(ctx, v.client, http.MethodPost, v.url+path, v.bearer, body)
}

// These constants name the sets of video ids that [ids] generates. No id is in two sets.
const (
	ofOthers uint64 = iota
	ofProbes
	ofBusyProbes
	ofTheMany
)

// ids returns n made-up video ids from the given set. They are random UUIDs, except that the last
// digit is the number of the set, and the eight digits before it are the id's index.
func ids(of uint64, n int) []string {
	random := rand.New(rand.NewPCG(1, of))
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprintf("%08x-%04x-4%03x-8%03x-%03x%08x%x",
			random.Uint32(), random.UintN(1<<16), random.UintN(1<<12), random.UintN(1<<12), random.UintN(1<<12), i, of)
	}
	return all
}

// indexOf returns the index of an id that the function ids has made, and reports whether the id is from the given set.
// It reads the index from the id itself, because lookups in a map of a million ids would take as much CPU as the
// processor's counting. The benchmark shares the CPU with the processor.
func indexOf(id []byte, of uint64) (int, bool) {
	const length = 36
	var index [4]byte
	if len(id) != length || uint64(id[length-1]-'0') != of {
		return 0, false
	}
	_, err := hex.Decode(index[:], id[length-9:length-1])
	return int(binary.BigEndian.Uint32(index[:])), err == nil
}

const ingestion = "video_clicks_ingestion"

// newProducer returns the producer that a Go program would use to write likes directly
// to Kafka. The producer is idempotent (the default), waits for all in-sync replicas,
// and does not linger.
func newProducer(o options) (*kgo.Client, error) {
	return o.NewClient(
		kgo.DefaultProduceTopic(ingestion),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerLinger(0),
		// Spread likes as the API does. The default partitioner would leave some partitions without likes for
		// seconds. The watermarks of those partitions would then delay every final count by COUNTER_IDLE_AFTER.
		kgo.RecordPartitioner(kgo.LeastBackupPartitioner()),
	)
}

// contestant is a way to send likes.
type contestant struct {
	name    string
	pid     int   // of the process whose CPU time is measured
	likes   int   // per request
	clients []int // the numbers of clients to measure with
	send    func(ctx context.Context, n int) error
}

// batchLikes is the number of likes in a batch, which is the most that the API accepts.
const batchLikes = 500

// acknowledgements measures how long it takes until a like is acknowledged. It compares the
// API with a plain producer, and with an HTTP server that only returns a constant response.
// Each client sends a request, waits for its answer, and sends the next.
func acknowledgements(ctx context.Context, o options, url string, pid int) error {
	producer, err := newProducer(o)
	if err != nil {
		return err
	}
	defer producer.Close()
	floor, err := startConstant(ctx, o)
	if err != nil {
		return err
	}
	defer floor.stop()
	api, videos := newViewer(url), ids(ofOthers, o.videos)
	token, err := tokens.Sign(videos[0], time.Now().Add(24*time.Hour)) // any UUID serves as a viewer's id
	if err != nil {
		return err
	}
	holder := newViewer(url)
	holder.bearer = token
	liking := func(v *viewer) func(context.Context, int) error {
		return func(ctx context.Context, n int) error { return v.like(ctx, videos[n%len(videos)]) }
	}
	batch := []byte(`{"likes":[`)
	for i := range batchLikes {
		batch = fmt.Appendf(batch, `{"video":%q},`, videos[i%len(videos)])
	}
	batch = append(batch[:len(batch)-1], "]}"...)
	contestants := []contestant{
		{"plain produce", os.Getpid(), 1, []int{1, 200}, func(ctx context.Context, n int) error {
			return producer.ProduceSync(ctx, &kgo.Record{Value: []byte(videos[n%len(videos)])}).FirstErr()
		}},
		{"constant", floor.cmd.Process.Pid, 1, []int{1, 200}, liking(newViewer(floor.url))},
		{"API", pid, 1, []int{1, 200}, liking(api)},
		{"API token", pid, 1, []int{1, 200}, liking(holder)},
		{"API batches", pid, batchLikes, []int{1, 8}, func(ctx context.Context, _ int) error {
			return api.post(ctx, "/likes", batch)
		}},
	}
	fmt.Printf("\ntime from sending a request to its answer; the contestants take turns for %d rounds of %v\n",
		o.rounds, o.round)
	fmt.Printf("%-8s %-14s %9s %12s%s\n", "clients", "", "likes/s", "CPU µs/like", program.Columns)
	for load := range 2 {
		if err := compare(ctx, o, contestants, load); err != nil {
			return err
		}
	}
	return nil
}

// compare measures the contestants in turn. The argument load selects the
// number of clients: it is an index into the slice contestant.clients.
func compare(ctx context.Context, o options, contestants []contestant, load int) error {
	times, cpu := make([]program.Times, len(contestants)), make([]time.Duration, len(contestants))
	for round := range o.rounds + 1 {
		for i, c := range contestants {
			before := program.CPU(c.pid)
			t, err := probe.ClosedLoop(ctx, c.clients[load], o.round, c.send)
			if err != nil {
				return fmt.Errorf("%s, %d clients: %w", c.name, c.clients[load], err)
			}
			if round > 0 { // the first round is a warm-up
				times[i] = append(times[i], t...)
				cpu[i] += program.CPU(c.pid) - before
			}
		}
	}
	for i, c := range contestants {
		likes := float64(len(times[i]) * c.likes)
		perSecond := likes / (time.Duration(o.rounds) * o.round).Seconds()
		cost := float64(cpu[i].Microseconds()) / likes
		fmt.Printf("%-8d %-14s %9.0f %12.1f%s\n", c.clients[load], c.name, perSecond, cost, times[i].Row())
		program.PrintLine(os.Stdout, fmt.Sprintf("Acknowledge/clients=%d/who=%s", c.clients[load], c.name),
			append(times[i].Values(), program.Value{N: perSecond, Unit: "likes/s"},
				program.Value{N: cost, Unit: "cpu-µs/like"})...)
	}
	return nil
}
