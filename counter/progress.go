package main

import (
	"fmt"
	"strings"
	"time"

	"distributed-counter/internal/terminal"
)

// progress returns two functions. The first draws a progress bar, and the second removes
// the bar. The first is nil if the error output is not a terminal.
func (c *console) progress() (show func(done, all int64), end func()) {
	screen := terminal.ScreenOf(c.err, c.getenv)
	if !screen.Terminal {
		return nil, func() {}
	}
	began := time.Now()
	show = func(done, all int64) {
		fmt.Fprint(c.err, "\r"+progressBar(done, all, time.Since(began), screen.Columns-1))
	}
	return show, func() { fmt.Fprint(c.err, "\r\x1b[K") }
}

// progressOrLines is like progress, but prints lines such as "read 5 of 9 records" if there is no terminal.
func (c *console) progressOrLines(verb, things string) (show func(done, all int64), end func()) {
	if show, end = c.progress(); show == nil {
		report := c.everyFewSeconds()
		show = func(done, all int64) { report(verb + " " + thousands(done) + " of " + thousands(all) + " " + things) }
	}
	return show, end
}

// say prints a line of progress.
func (c *console) say(line string) {
	c.saying.Lock()
	defer c.saying.Unlock()
	fmt.Fprintln(c.err, line)
}

// progressBar returns a line such as
//
//	[#####          ]  33 %  1.2M records/s, 40s left
//
// go-pretty's bar shows its rate and time in other forms, such as "3.00M in 100.267ms", and has a fixed length.
func progressBar(done, all int64, took time.Duration, width int) string {
	if all == 0 {
		return ""
	}
	rate := float64(done) / max(took.Seconds(), 0.001)
	left := time.Duration(float64(all-done) / max(rate, 1) * float64(time.Second))
	text := fmt.Sprintf("  %2d %%  %s records/s, %s left", 100*done/all, terminal.Number(uint64(rate)), age(left))
	bar := max(width-len(text)-2, 0)
	full := int(int64(bar) * done / all)
	return terminal.Fit("["+strings.Repeat("#", full)+strings.Repeat(" ", bar-full)+"]"+text, width)
}

// everyFewSeconds returns a function that prints a line of progress, unless it has just done so.
func (c *console) everyFewSeconds() func(line string) {
	last := time.Now()
	return func(line string) {
		if time.Since(last) >= 3*time.Second {
			last = time.Now()
			fmt.Fprintln(c.err, line)
		}
	}
}
