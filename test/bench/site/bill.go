package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/test/bench/program"
)

// cost is what processes have used.
type cost struct {
	cpu     float64 // seconds
	written float64 // bytes that the kernel charges to them: whole pages, without the file system's journal
}

func (c cost) plus(d cost) cost { return cost{c.cpu + d.cpu, c.written + d.written} }

// costOf returns the cost so far of a process and of all its descendants, living or not.
func costOf(pid int) cost {
	own, children := make(map[int]float64), make(map[int][]int)
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue // the process has ended
		}
		stat := string(text)
		id, fields := int(number(stat)), strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
		if parent := int(number(fields[1])); parent > 0 {
			children[parent] = append(children[parent], id)
		}
		for _, ticks := range fields[11:15] { // user and system time, also of the children that it has reaped
			own[id] += number(ticks) / 100
		}
	}
	var sum cost
	for family := []int{pid}; len(family) > 0; family = append(family[1:], children[family[0]]...) {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", family[0])) // empty if the process has ended
		_, written, _ := strings.Cut(string(text), "\nwrite_bytes:")
		sum = sum.plus(cost{own[family[0]], number(written)})
	}
	return sum
}

// number returns the number with which a text begins, or 0.
func number(text string) (n float64) {
	_, _ = fmt.Sscan(text, &n)
	return n
}

// bill is what a load has cost a site.
type bill struct {
	site     *site
	parts    []cost
	sum      cost
	requests int
	took     time.Duration
}

// measure returns the cost of a load, and fails unless all totals are exact afterwards.
func (s *site) measure(ctx context.Context, l load) (b bill, err error) {
	b.site = s
	for _, p := range s.parts {
		b.parts = append(b.parts, costOf(p.pid))
	}
	began := time.Now()
	if b.requests, err = l(ctx, s); err != nil {
		return b, fmt.Errorf("%s: %w", s.name, err)
	}
	b.took = time.Since(began)
	for i, before := range b.parts {
		b.parts[i] = costOf(s.parts[i].pid).plus(cost{-before.cpu, -before.written})
		b.sum = b.sum.plus(b.parts[i])
	}
	return b, s.recount(ctx)
}

func (b bill) cpuEach() float64 { return b.sum.cpu / float64(b.requests) }

// printRates prints how many requests a second the rounds have made.
func printRates(rounds []bill) {
	rates := make([]float64, len(rounds))
	for i, b := range rounds {
		rates[i] = float64(b.requests) / b.took.Seconds()
	}
	slices.Sort(rates)
	fmt.Printf("  %.0f a second, from %.0f to %.0f\n", rates[len(rates)/2], rates[0], rates[len(rates)-1])
}

func (b bill) printByTime(work string) {
	b.print(work, cost{100 / b.took.Seconds(), 24 / b.took.Hours() / (1 << 20)}, "%-of-a-core", "MiB-written/day")
}

func (b bill) printByRequest(work string) {
	b.print(work, cost{1e6 / float64(b.requests), 1 / float64(b.requests)}, "cpu-µs/op", "B-written/op")
}

func (b bill) print(work string, scale cost, cpuUnit, writtenUnit string) {
	program.PrintLine(os.Stdout, "Site/work="+work+"/who="+b.site.name,
		program.Value{N: b.sum.cpu * scale.cpu, Unit: cpuUnit},
		program.Value{N: b.sum.written * scale.written, Unit: writtenUnit})
	if len(b.parts) == 1 {
		return
	}
	for i, c := range b.parts {
		fmt.Printf("  %-10s %8.1f %s %8.0f %s\n",
			b.site.parts[i].name, c.cpu*scale.cpu, cpuUnit, c.written*scale.written, writtenUnit)
	}
}
