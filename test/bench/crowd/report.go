//go:build linux

package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// result is what one case has measured.
type result struct {
	scene
	*tally
	span          time.Duration
	gatewayCPU    time.Duration
	gatewayGrowth int64 // of its resident memory since before the first client, in bytes
	proxyCPU      time.Duration
	proxyPeak     int64 // bytes; 0 without a proxy
}

// updateRate returns the updates per second of an average member of the crowd.
func (r result) updateRate() float64 {
	return ratio(float64(r.updates.Load()), float64(r.followers)*r.span.Seconds())
}

// eventCost returns all the gateway's CPU time, in microseconds per event.
func (r result) eventCost() float64 {
	return ratio(float64(r.gatewayCPU.Microseconds()), float64(r.events.Load()))
}

// clientCost returns the gateway's KiB per client, or 0 without a crowd, where other memory would dominate.
func (r result) clientCost() float64 {
	if r.followers == 0 {
		return 0
	}
	return float64(r.gatewayGrowth) / 1024 / float64(r.followers+pages+quietVideos)
}

func (r result) cores(cpu time.Duration) float64 { return cpu.Seconds() / r.span.Seconds() }

func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

// figure formats a number, with a dash for the 0 that stands for nothing to measure.
func figure(n float64, decimals int) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprintf("%.*f", decimals, n)
}

// quantiles formats the median and the 99th percentile.
func quantiles(d *probe.Delays, decimals int) string {
	return figure(d.Millis(.5), decimals) + " / " + figure(d.Millis(.99), decimals)
}

const (
	rowFormat   = "%-6s %9v %-6s %13s %13s %13s %15s %13s %9s %8s %10s %5s %5s"
	proxyFormat = " %11s %9s"
	ratioFormat = "%-6s %9v %9s %10s %9s %9s %9s %9s %9s\n"
)

func printHeading(o options) {
	fmt.Printf("%d likes/s for the crowd's video, %d pages with %d videos, %d quiet videos, %d reads/s; %v a case\n",
		o.rate, pages, videosPerPage, quietVideos, readRate, o.span)
	fmt.Println("Delays are p50 / p99 in ms. CPU time and memory are the gateway's.")
	fmt.Printf(rowFormat, "kind", "followers", "who", "crowd", "pages", "quiet", "reads", "POSTs",
		"updates/s", "µs/event", "KiB/client", "cores", "stale")
	if o.caddy != "" {
		fmt.Printf(proxyFormat, "Caddy cores", "peak MiB")
	}
	fmt.Println()
}

func (r result) printRow() {
	stale := "no"
	if r.stale.Load() {
		stale = "YES"
	}
	fmt.Printf(rowFormat, r.kind, r.followers, r.who,
		quantiles(&r.crowd, 0), quantiles(&r.pages, 0), quantiles(&r.quiet, 0), quantiles(&r.reads, 1),
		quantiles(&r.posts, 0), figure(r.updateRate(), 2), figure(r.eventCost(), 1), figure(r.clientCost(), 1),
		figure(r.cores(r.gatewayCPU), 2), stale)
	if r.proxyPeak > 0 {
		fmt.Printf(proxyFormat, figure(r.cores(r.proxyCPU), 2), figure(float64(r.proxyPeak>>20), 0))
	}
	fmt.Println()
}

// printSummary prints the ratios between cases, the verdict, and the results in Go's benchmark format.
func printSummary(results []result) {
	printAgainstBefore(results)
	printAgainstNoCrowd(results)
	var stale []string
	for _, r := range results {
		if r.stale.Load() {
			stale = append(stale, r.scene.String())
		}
	}
	fmt.Println("\nEvery client has ended with the exact total.")
	if len(stale) == 0 {
		fmt.Println("Nothing turned stale.")
	} else {
		fmt.Println("Counts turned stale in", strings.Join(stale, ", "))
	}
	for _, r := range results {
		program.PrintLine(os.Stdout, "Crowd/"+r.scene.String(), r.values()...)
	}
}

func find(results []result, sc scene) (result, bool) {
	i := slices.IndexFunc(results, func(r result) bool { return r.scene == sc })
	if i < 0 {
		return result{}, false
	}
	return results[i], true
}

func printAgainstBefore(results []result) {
	if results[0].who != before {
		return
	}
	fmt.Println("\nOurs divided by before; less is better, except for updates:")
	fmt.Printf(ratioFormat, "kind", "followers", "µs/event", "KiB/client", "quiet p50", "quiet p99",
		"reads p50", "reads p99", "updates/s")
	for _, r := range results {
		old, found := find(results, scene{r.kind, r.followers, before})
		if !found || r.who != ours {
			continue
		}
		of := func(ours, before float64) string { return figure(ratio(ours, before), 2) }
		fmt.Printf(ratioFormat, r.kind, r.followers,
			of(r.eventCost(), old.eventCost()), of(r.clientCost(), old.clientCost()),
			of(r.quiet.Millis(.5), old.quiet.Millis(.5)), of(r.quiet.Millis(.99), old.quiet.Millis(.99)),
			of(r.reads.Millis(.5), old.reads.Millis(.5)), of(r.reads.Millis(.99), old.reads.Millis(.99)),
			of(r.updateRate(), old.updateRate()))
	}
}

func printAgainstNoCrowd(results []result) {
	heading := "\nA quiet video's median, divided by that without a crowd:\n"
	for _, r := range results {
		alone, found := find(results, scene{r.kind, 0, r.who})
		if !found || r.followers == 0 {
			continue
		}
		slowdown := ratio(r.quiet.Millis(.5), alone.quiet.Millis(.5))
		fmt.Printf("%s%-6s %9d %-6s %6.2f\n", heading, r.kind, r.followers, r.who, slowdown)
		heading = ""
	}
}

// values returns the figures that the case has.
func (r result) values() []program.Value {
	values := []program.Value{
		{N: r.updateRate(), Unit: "updates/s"},
		{N: r.eventCost(), Unit: "cpu-us/event"},
		{N: r.clientCost(), Unit: "KiB/client"},
		{N: r.cores(r.proxyCPU), Unit: "proxy-cores"},
		{N: float64(r.proxyPeak >> 20), Unit: "proxy-peak-MiB"},
	}
	add := func(group string, d *probe.Delays) {
		values = append(values, program.Value{N: d.Millis(.5), Unit: group + "-p50-ms"},
			program.Value{N: d.Millis(.99), Unit: group + "-p99-ms"})
	}
	add("crowd", &r.crowd)
	add("pages", &r.pages)
	add("quiet", &r.quiet)
	add("reads", &r.reads)
	add("posts", &r.posts)
	return slices.DeleteFunc(values, func(v program.Value) bool { return v.N == 0 })
}
