//go:build unix

package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// likeWait bounds how long one like may take.
const likeWait = 30 * time.Second

// contestant is one of the ways of storing a like that the benchmark compares.
// It takes one like at a time.
type contestant interface {
	// like sends one like, and returns when Kafka has stored it.
	like(ctx context.Context) error
	// asked returns the time at which the contestant first asked Lambda's Runtime
	// API for an event, or the zero time if that is unknown.
	asked() time.Time
	// pid returns the id of the process whose memory is measured, or 0 for none.
	pid() int
	// end stops the contestant and waits until it has stopped. The API at
	// -url keeps running, because the benchmark did not start that API.
	end()
}

// result is a row of the table that the benchmark prints.
type result struct {
	asked, first program.Times // one per start
	warm         program.Times
	memory       float64 // MB at rest; 0 if unknown
}

// measure starts a contestant several times, and measures how long it takes
// until the first like is answered. After the last start, it also measures
// the time of each further like, and the contestant's memory.
func measure(ctx context.Context, cfg config, begin func(context.Context, config) (contestant, error)) (result, error) {
	var r result
	for i := range cfg.starts {
		begun := time.Now()
		c, err := begin(ctx, cfg)
		if err != nil {
			return r, err
		}
		if err = timed(ctx, c); err == nil {
			r.first = append(r.first, time.Since(begun))
			if at := c.asked(); !at.IsZero() {
				r.asked = append(r.asked, at.Sub(begun))
			}
			if i == cfg.starts-1 {
				err = r.warmed(ctx, cfg, c)
			}
		}
		c.end()
		if err != nil {
			return r, err
		}
	}
	return r, nil
}

func (r *result) warmed(ctx context.Context, cfg config, c contestant) error {
	for range cfg.likes {
		begun := time.Now()
		if err := timed(ctx, c); err != nil {
			return err
		}
		r.warm = append(r.warm, time.Since(begun))
	}
	if c.pid() == 0 {
		return nil
	}
	if !wait.Sleep(ctx, cfg.rest) {
		return ctx.Err()
	}
	r.memory = float64(program.Resident(c.pid())) / 1e6
	return nil
}

func timed(ctx context.Context, c contestant) error {
	ctx, cancel := context.WithTimeout(ctx, likeWait)
	defer cancel()
	return c.like(ctx)
}

// String returns the row without the contestant's name: medians, high quantiles, and memory.
func (r result) String() string {
	mb := "–"
	if r.memory > 0 {
		mb = fmt.Sprintf("%.0f", r.memory)
	}
	return strings.Join([]string{
		cell(r.asked, 0.5, 1), cell(r.first, 0.5, 1), cell(r.first, 1, 1),
		cell(r.warm, 0.5, 2), cell(r.warm, 0.99, 2), mb,
	}, " | ")
}

// values returns the measured quantities, for program.PrintLine.
func (r result) values() []program.Value {
	ms := probe.Millis
	return []program.Value{
		{N: ms(r.asked, .5), Unit: "event-ms"}, {N: ms(r.first, .5), Unit: "first-like-ms"},
		{N: ms(r.warm, .5), Unit: "warm-p50-ms"}, {N: ms(r.warm, .99), Unit: "warm-p99-ms"}, {N: r.memory, Unit: "MB"},
	}
}

// cell formats a quantile of durations in ms, with the given number of decimal places.
func cell(of program.Times, q float64, decimals int) string {
	if len(of) == 0 {
		return "–"
	}
	return strconv.FormatFloat(probe.Millis(of, q), 'f', decimals, 64)
}
