//go:build linux

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"distributed-counter/test/bench/gateway/hostile"
)

// since returns by how much each metric grew between two readings.
func since(before, now map[string]float64) map[string]int {
	counted := make(map[string]int)
	for name, n := range now {
		if n > before[name] {
			counted[name] = int(n - before[name])
		}
	}
	return counted
}

// printReports prints two tables: what the hostile clients did, and what the gateway
// counted.
func printReports(reports []hostile.Report, counted map[string]int) {
	fmt.Println("\nhostile clients     at a time  connected  refused   failed   pieces  dropped     left  drop reason")
	for _, d := range reports {
		refused := 0
		for _, n := range d.Refused {
			refused += n
		}
		fmt.Printf("%-18s %10d %10d %8d %8d %8d %8d %8d  %s\n",
			d.Kind, d.Clients, d.Connected, refused, d.Failed, d.Pieces, d.Dropped, d.Left, d.Reason)
	}
	fmt.Println("\nthe gateway counted                                          the hostile clients counted")
	line := func(what string, counted int, theirs string) { fmt.Printf("%-50s %8d  %s\n", what, counted, theirs) }
	for _, name := range slices.Sorted(maps.Keys(counted)) {
		if reason, is := label(name, "likes_gateway_clients_closed_total", "reason"); is {
			theirs := droppedAs(reports, reason)
			if strings.HasPrefix(reason, "transport ") {
				theirs = "included in the column \"left\" above"
			}
			line("closed: "+reason, counted[name], theirs)
		}
		if message, is := label(name, "likes_gateway_refused_total", "message"); is {
			line("refused: "+message, counted[name], refusals(reports))
		}
	}
	unserved := counted["likes_gateway_connections_unserved_total"]
	refused := counted["likes_gateway_connections_refused_total"]
	line(fmt.Sprintf("connections without a request (%d were refused)", refused), unserved+refused,
		droppedAs(reports, hostile.NoRequest))
	line("events refused because of their payload", counted["likes_gateway_malformed_total"], "")
	line("sessions opened", counted["likes_gateway_clients_opened_total"], "")
}

// label parses a metric of the form name{key="value"}, and returns the value. It also
// reports whether the metric has the given name and key.
func label(metric, name, key string) (string, bool) {
	value, is := strings.CutPrefix(metric, name+"{"+key+`="`)
	return strings.TrimSuffix(value, `"}`), is
}

// droppedAs lists the kinds of hostile clients that the gateway drops for the given reason.
func droppedAs(reports []hostile.Report, reason string) string {
	var kinds []string
	for _, d := range reports {
		if d.Reason == reason {
			kinds = append(kinds, fmt.Sprintf("%d %s", d.Dropped, d.Kind))
		}
	}
	return strings.Join(kinds, ", ")
}

// refusals lists how many clients of each kind were refused with each HTTP status.
func refusals(reports []hostile.Report) string {
	var kinds []string
	for _, d := range reports {
		for _, status := range slices.Sorted(maps.Keys(d.Refused)) {
			kinds = append(kinds, fmt.Sprintf("%d %s, with status %d", d.Refused[status], d.Kind, status))
		}
	}
	return strings.Join(kinds, ", ")
}
