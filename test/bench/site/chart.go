package main

import (
	"cmp"

	"distributed-counter/test/bench/internal/chart"
)

// draw adds the CPU times of a scenario to the chart, if the scenario has a title here.
func (b *bench) draw(work string, bills []bill, cpu func(bill) float64) {
	labels := map[string]string{"parts": "this counter", "redis": "Redis", "postgres": "PostgreSQL"}
	p := chart.Panel{Title: map[string]string{
		"idle":   "idle: % of a core",
		"views":  "a page view: µs of CPU time",
		"totals": "30 totals: µs of CPU time",
		"liked":  "which of 30 videos a viewer likes: µs of CPU time",
	}[work]}
	if p.Title == "" {
		return
	}
	for _, bill := range bills {
		s := bill.site
		p.Bars = append(p.Bars, chart.Bar{Label: cmp.Or(labels[s.name], s.name), Ours: !s.peer, Value: cpu(bill)})
	}
	b.chart = append(b.chart, p)
}
