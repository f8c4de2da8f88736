package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"distributed-counter/test/bench/internal/chart"
)

// draw draws the two curves that pass through the first row. It leaves out rows that were measured in another way.
func (rs results) draw(folder string) error {
	base := rs[0]
	byRate := chart.Plot{XLabel: fmt.Sprintf("thousand likes a second, on %d partitions", base.Partitions)}
	byWidth := chart.Plot{XLabel: fmt.Sprintf("partitions, at %d likes a second", base.Rate)}
	for _, r := range rs {
		if r.AwaitedPane != base.AwaitedPane || r.Recovery != nil {
			continue
		}
		if r.Partitions == base.Partitions {
			addRow(&byRate, r, float64(r.Rate)/1000, r.Sent/1000)
		}
		if r.Rate == base.Rate {
			addRow(&byWidth, r, float64(r.Partitions), float64(r.Partitions))
		}
	}
	return errors.Join(savePlot(byRate, folder, "live-rate.svg"), savePlot(byWidth, folder, "live-partitions.svg"))
}

// addRow adds a tick to a plot, and the row's delays at x.
func addRow(p *chart.Plot, r row, tick, x float64) {
	if !slices.Contains(p.XTicks, tick) {
		p.XTicks = append(p.XTicks, tick)
	}
	name := names[r.Who]
	add := func(label string, dashed bool, ms int64) {
		i := slices.IndexFunc(p.Curves, func(c chart.Curve) bool { return c.Label == label })
		if i < 0 {
			i = len(p.Curves)
			p.Curves = append(p.Curves, chart.Curve{Label: label, Ours: r.Who == ours, Dashed: dashed})
		}
		p.Curves[i].Points = append(p.Curves[i].Points, chart.Point{X: x, Y: float64(max(ms, 1)) / 1000})
	}
	add(name+", median", false, r.All.P50)
	add(name+", p99", true, r.All.P99)
}

func savePlot(p chart.Plot, folder, name string) error {
	if len(p.XTicks) < 2 {
		return nil
	}
	p.Title = "Seconds from a like to its running count"
	return p.Save(filepath.Join(folder, name))
}
