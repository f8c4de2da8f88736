//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

const (
	settle      = 3 * time.Second // after clients have come or gone, so that a server can collect its garbage
	timedSpread = 1000            // about so many followers of a spread crowd are timed
)

// spread is a crowd that is spread evenly over many videos, and follows them at one server, over Socket.IO.
type spread struct {
	options
	server      server
	site        *site // its listed videos are those of the crowd
	audience    *audience
	perFollower int64 // the server's resident memory, in bytes
}

// server is what a spread crowd connects to.
type server struct {
	addr string
	pid  int
	ours *program.Program // nil for the reference server
}

func videoID(i int) string { return fmt.Sprintf("93f98662-8907-4f43-bb4c-%012d", i) }

// runSpread compares servers under a spread crowd, or lets hostile clients join it.
func runSpread(ctx context.Context, o options) error {
	if o.videos < 1 || o.rate < 1 || o.viewers < o.videos {
		return errors.New("usage: crowd [flags], with -videos and -rate at least 1, and -viewers at least -videos; see -h")
	}
	most, err := rig.MostClients(1)
	if err != nil {
		return err
	}
	if most < o.videos {
		return fmt.Errorf("the limit on open files allows only %d followers, fewer than the %d videos: "+
			"lower -videos, or raise the limit with ulimit -n, as root", most, o.videos)
	}
	if o.hostile && most <= o.viewers {
		fmt.Printf("warning: the limit on open files allows only %d clients, so hostile ones find no room, and the "+
			"result understates their harm: lower -viewers, or raise the limit with ulimit -n, as root\n", most)
	}
	if most < o.viewers {
		fmt.Printf("the limit on open files allows only %d followers instead of %d\n", most, o.viewers)
		o.viewers = most
	}
	fmt.Printf("%d followers, %d videos, %d likes/s for %v\n", o.viewers, o.videos, o.rate, o.span)
	if o.hostile {
		return playSpread(ctx, o, ours)
	}
	fmt.Println("server      KiB/client  peak MB   CPU cores  events/s  CPU µs/event" + program.Columns)
	for who := range strings.SplitSeq(o.who, ",") {
		if err := playSpread(ctx, o, who); err != nil {
			return fmt.Errorf("%s: %w", who, err)
		}
	}
	return nil
}

// playSpread measures one server, with a processor, an API and topics of its own.
func playSpread(ctx context.Context, o options, who string) (err error) {
	st := &stage{options: o}
	// The reference server gets no final counts. With such a long pane, our gateway hardly ever does.
	if st.run, err = o.Begin(append(rig.Partitions(3), "COUNTER_PANE=1h")...); err != nil {
		return err
	}
	defer st.run.End(&err)
	if err := st.startCounting(ctx, who); err != nil {
		return err
	}
	// The first failure ends the case, and explains all later errors. The run stops our programs itself.
	playing, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	s := &spread{options: o}
	switch who {
	case ours:
		s.server, err = st.startOurs(ctx)
	case reference:
		var r referenceServer
		defer r.stop()
		s.server, err = r.start(playing, fail, st)
	default:
		err = errors.New("-who names an unknown server: expected ours or reference")
	}
	if err != nil {
		return err
	}
	s.site = newEmptySite(route{api: st.api, gateway: s.server.addr}, new(tally))
	defer s.site.client.CloseIdleConnections()
	if s.audience, err = newAudience(playing, fail, s.site.to); err != nil {
		return err
	}
	defer s.audience.leave()
	err = s.measure(playing, who)
	return cmp.Or(context.Cause(playing), err)
}

// startOurs starts the gateway. With -hostile, it has its default limits, as far as the followers fit within them: they
// all share an address.
func (s *stage) startOurs(ctx context.Context) (server, error) {
	const share = 1000 // the gateway's default limit of clients per address
	perAddress, clients := 0, s.viewers+100
	if s.hostile {
		perAddress, clients = max(share, s.viewers), 20*share
	}
	p, url, err := s.run.Serve(ctx, s.gateway, "COUNTER_GATEWAY_ADDR",
		fmt.Sprint("COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=", perAddress), fmt.Sprint("COUNTER_GATEWAY_CLIENTS=", clients))
	if err != nil {
		return server{}, err
	}
	return server{strings.TrimPrefix(url, "http://"), p.PID(), p}, nil
}

func (s *spread) measure(ctx context.Context, who string) error {
	if err := s.gather(ctx); err != nil {
		return err
	}
	if s.hostile {
		return s.measureHostile(ctx)
	}
	r, err := s.round(ctx, s.span)
	if err != nil {
		return err
	}
	kib := float64(s.perFollower) / 1024
	rate, cost := r.events/r.took.Seconds(), ratio(float64(r.cpu.Microseconds()), r.events)
	fmt.Printf("%-10s %11.1f %8d %11.2f %9.0f %13.2f%s\n",
		who, kib, program.Peak(s.server.pid)>>20, r.cores(), rate, cost, r.delays.Row())
	values := []program.Value{
		{N: kib, Unit: "KiB/viewer"}, {N: rate, Unit: "events/s"}, {N: cost, Unit: "cpu-µs/event"},
	}
	program.PrintLine(os.Stdout, "Gateway/who="+who, append(values, r.delays.Values()...)...)
	return nil
}

// gather connects the followers, and warms the server up.
func (s *spread) gather(ctx context.Context) error {
	for i := range s.videos {
		s.site.listed = append(s.site.listed, &video{id: videoID(i)})
	}
	followers := make([]*follower, s.viewers)
	for i := range followers {
		f := newFollower(socket, s.site.tally, nil, s.site.listed[i%s.videos])
		f.inCrowd = true
		if rand.N(s.viewers) < timedSpread { // a fixed stride might meet the same video each time
			f.delays = &s.site.tally.crowd
		}
		followers[i] = f
	}
	empty := program.Resident(s.server.pid)
	if err := s.audience.join(ctx, followers); err != nil {
		return err
	}
	wait.Sleep(ctx, settle)
	s.perFollower = (program.Resident(s.server.pid) - empty) / int64(s.viewers)
	_, err := s.round(ctx, s.warm)
	return err
}

// round is what was measured while likes were sent.
type round struct {
	took, cpu time.Duration // cpu is the server's
	events    float64
	delays    program.Times
}

func (r round) cores() float64 { return r.cpu.Seconds() / r.took.Seconds() }

// round sends likes for a while, and fails unless every follower then gets the exact total.
func (s *spread) round(ctx context.Context, span time.Duration) (round, error) {
	t := s.site.tally
	began, cpu, events := time.Now(), program.CPU(s.server.pid), t.events.Load()
	t.measuring.Store(true)
	size, pause := batching(s.rate)
	stop := repeat(ctx, s.audience.fail, visit{pause, func(i int) error {
		random := rand.New(rand.NewPCG(1, uint64(i))) // every server gets the same likes
		batch := make([]*video, size)
		for j := range batch {
			batch[j] = s.site.listed[random.IntN(s.videos)]
		}
		return s.site.like(ctx, batch...)
	}})
	wait.Sleep(ctx, span)
	t.measuring.Store(false)
	r := round{took: time.Since(began), cpu: program.CPU(s.server.pid) - cpu, events: float64(t.events.Load() - events)}
	stop()
	// The reference server skips no count, so its backlog grows with the span.
	err := s.audience.awaitExactTotals(ctx, patience+10*span)
	r.delays = t.crowd.Between(began, time.Now())
	r.delays.Sort()
	return r, cmp.Or(context.Cause(ctx), err)
}
