package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// request is a request to time, at a usual and at a large size. The function make prepares the nth of them.
type request struct {
	name  string
	sizes [2]int
	make  func(s *site, size, n int) func(context.Context) error
}

var requests = []request{
	{"hearts", [2]int{5, 50}, func(s *site, taps, _ int) func(context.Context) error {
		body := fmt.Appendf(nil, `{"likes":[{"video":"live","count":%d,"key":%q,"ticket":%q}]}`,
			taps, rand.Text(), s.ticket(auth.HeartsAndSee, "live", 0))
		return sending(http.MethodPost, s.api+"/likes", "", body)
	}},
	{"known-tickets", [2]int{20, 200}, func(s *site, size, _ int) func(context.Context) error {
		return sending(http.MethodGet, s.gateway+"/totals?"+s.query(videoIDs(0, size), 0), "", nil)
	}},
	{"renewed-tickets", [2]int{20, 200}, func(s *site, size, n int) func(context.Context) error {
		return sending(http.MethodGet, s.gateway+"/totals?"+s.query(videoIDs(0, size), n), "", nil)
	}},
	{"renewed-stream", [2]int{20, 200}, func(s *site, size, n int) func(context.Context) error {
		url := s.gateway + "/totals/stream?" + s.query(videoIDs(0, size), n)
		return func(ctx context.Context) error { return awaitEvent(ctx, url, "event: totals") }
	}},
	{"statistics", [2]int{2000, 20_000}, func(s *site, size, n int) func(context.Context) error {
		body, _ := json.Marshal(map[string]any{ // these values always encode
			"videos": videoIDs(n*size%(s.videos-size), size), "tz": "Europe/Berlin",
			"from": time.Now().AddDate(-1, 0, 0).Format(time.DateOnly),
		})
		return sending(http.MethodPost, s.gateway+"/statistics", s.key, body)
	}},
}

func sending(method, url, key string, body []byte) func(context.Context) error {
	return func(ctx context.Context) error { return probe.Send(ctx, http.DefaultClient, method, url, key, body) }
}

func awaitEvent(ctx context.Context, url, line string) error {
	answer, err := program.Get(ctx, url)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if lines.Text() == line {
			return nil
		}
	}
	return fmt.Errorf("a stream with the status %s lacks %q", answer.Status, line)
}

func videoIDs(first, n int) []string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = videoID(first + i)
	}
	return ids
}

// ticket returns a video's ticket after some renewals.
func (s *site) ticket(kind auth.Kind, video string, renewals int) string {
	expiry := time.Now().Truncate(time.Hour).Add(24*time.Hour + time.Duration(renewals)*time.Second)
	ticket, _ := s.tickets.Sign(kind, likes.VideoID(video), expiry) // the secret is long enough
	return ticket
}

// query returns the parameters that name videos, with their tickets if those are on.
func (s *site) query(videos []string, renewals int) string {
	query := "ids=" + strings.Join(videos, ",")
	if !s.tickets.On() {
		return query
	}
	tickets := make([]string, len(videos))
	for i, video := range videos {
		tickets[i] = s.ticket(auth.LikeAndSee, video, renewals)
	}
	return query + "&ticket=" + strings.Join(tickets, ",")
}

// timeRequests sends each request again and again for a while, one at a time, and prints how long it takes.
func (s *site) timeRequests(ctx context.Context) error {
	const span, least = 3 * time.Second, 5
	fmt.Printf("\n%-16s %8s %10s %10s\n", s.who, "size", "p50 ms", "p99 ms")
	for _, r := range requests {
		for _, size := range r.sizes {
			var times program.Times
			for began := time.Now(); time.Since(began) < span || len(times) < least; {
				send := r.make(s, size, len(times))
				at := time.Now()
				if err := send(ctx); err != nil {
					return fmt.Errorf("%s: %w", r.name, err)
				}
				times = append(times, time.Since(at))
			}
			times.Sort()
			fmt.Printf("%-16s %8d %10.2f %10.2f\n", r.name, size, 1e3*times.At(.5).Seconds(), 1e3*times.At(.99).Seconds())
		}
	}
	return nil
}
