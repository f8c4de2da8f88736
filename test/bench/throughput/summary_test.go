package main

import (
	"slices"
	"testing"
	"time"

	"distributed-counter/test/bench/internal/chart"
)

func TestSteady(t *testing.T) {
	for _, c := range []struct {
		costs []time.Duration
		want  bool
	}{
		{nil, false},
		{[]time.Duration{700, 470, 370}, false},
		{[]time.Duration{700, 470, 370, 280, 290, 300}, false},
		{[]time.Duration{700, 470, 370, 280, 290, 300, 270}, true},
		{[]time.Duration{280, 290, 300, 240}, false},
		{[]time.Duration{0, 0}, false},
		{[]time.Duration{0, 0, 0}, true}, // without -broker-pid
	} {
		if got := steady(c.costs, 3); got != c.want {
			t.Errorf("steady(%v) = %v, want %v", c.costs, got, c.want)
		}
	}
}

var example = standing{"zipf", []result{
	{who: "ours", likes: 1e6, took: 2 * time.Second, cpu: 3 * time.Second, brokerCPU: 2 * time.Second},
	{who: "jet", likes: 1e6, took: 12 * time.Second, secondHalf: 4 * time.Second},
	{who: "walk", likes: 1e6, took: time.Second / 10, cpu: time.Second / 2},
	{who: "floor", likes: 1e6, took: time.Second, cpu: time.Second / 2, brokerCPU: time.Second},
}}

func TestRatios(t *testing.T) {
	want := []string{
		"ours counts 4.00 times as fast as jet in its warm second half",
		"walk and floor need 40 % of our CPU time, the broker's included; ours costs the broker 2.00 times floor",
	}
	if got := example.ratios(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFirstFifthIsTheBeginningOfTheWorkload(t *testing.T) {
	w, err := newWorkload("zipf", options{likes: 1000, videos: 10, span: 50 * time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	w.expected() // the part must not inherit the answer
	part := w.firstFifth()
	var want answer
	w.eachRow(func(r row) {
		if r.start.Before(w.start.Add(10 * time.Minute)) {
			want.add(windows[r.window], r.start, []byte(r.id), r.count)
		}
	})
	if got := part.expected(); got != want || got.rows == 0 {
		t.Errorf("got %+v, want the rows of the first ten minutes, %+v", got, want)
	}
}

func TestChartHasABarForEachCounter(t *testing.T) {
	want := []chart.Bar{{Label: "this counter", Ours: true, Value: 500}, {Label: "Hazelcast Jet", Value: 125}}
	if got := draw([]standing{example}); len(got) != 1 || !slices.Equal(got[0].Bars, want) {
		t.Errorf("got %v, want one panel with %v", got, want)
	}
}
