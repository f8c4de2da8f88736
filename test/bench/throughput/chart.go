package main

import "distributed-counter/test/bench/internal/chart"

// draw compares the warm rates of the contestants that count.
func draw(standings []standing) (c chart.Chart) {
	labels := map[string]string{"ours": "this counter", "jet": "Hazelcast Jet", "streams": "Kafka Streams"}
	for _, s := range standings {
		p := chart.Panel{Title: s.work + ": thousand likes a second, from a backlog"}
		for _, r := range s.medians {
			if label := labels[r.who]; label != "" {
				p.Bars = append(p.Bars, chart.Bar{Label: label, Ours: r.who == "ours", Value: r.warmRate() / 1000})
			}
		}
		c = append(c, p)
	}
	return c
}
