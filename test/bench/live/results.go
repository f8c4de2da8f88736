package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// Bounds of the delay of 99 of 100 likes.
const (
	inTimeMS    = 1000
	farBehindMS = 5000
)

const resultsFile = "results.json"

// row is the result of one contestant at one rate. CPU time is in percent of a core.
type row struct {
	Who                      string
	Partitions               int
	Rate                     int     // likes per second that were asked for
	Sent                     float64 // likes per second that the broker acknowledged
	AwaitedPane              bool
	All, Busy, Quiet         delay
	CPU, BrokerCPU, BenchCPU float64
	PeakMiB                  int64
	Running                  float64 // running counts per second
	Finals                   int64   // final counts of panes that were published meanwhile
	Gateway                  *gatewayRow
	Recovery                 *recovery // nil unless the broker was throttled
}

// gatewayRow is the result of a gateway. Its delays end at the clients.
type gatewayRow struct {
	Clients          int
	All, Busy, Quiet delay
	HistoryLag       float64 // the greatest lag of the history, in seconds
	CPU              float64
	PeakMiB          int64
	WasStale         bool
}

// delay sums up how long likes took to show.
type delay struct {
	Timed    int
	P50, P99 int64 // milliseconds
}

func (r row) farBehind() bool { return r.All.P99 > farBehindMS }

// inTime reports whether the likes showed in time: at the clients if there are any, and otherwise in Kafka.
func (r row) inTime() bool {
	if g := r.Gateway; g != nil {
		return g.All.P99 <= inTimeMS && !g.WasStale && g.HistoryLag < longestWindow.Seconds()
	}
	return r.All.P99 <= inTimeMS
}

// sustained reports whether a row shows a sustained rate. Ours is measured at the clients. A peer has none.
func (r row) sustained() bool {
	return r.AwaitedPane && r.Finals > 0 && r.inTime() && (r.Who != ours || r.Gateway != nil)
}

const heading = `                    likes/s      all, ms     busy, ms    quiet, ms    CPU, % of a core  peak  running   final
who     parts  asked   sent   p50    p99   p50    p99   p50    p99   own broker  bench   MiB counts/s  counts`

func (d delay) String() string {
	if d.Timed == 0 {
		return "    -      -"
	}
	return fmt.Sprintf("%5d %6d", d.P50, d.P99)
}

func (r row) String() string {
	line := fmt.Sprintf("%-7s %5d %6d %6.0f %v %v %v %5.0f %6.0f %6.0f %5d %8.0f %7d", r.Who, r.Partitions,
		r.Rate, r.Sent, r.All, r.Busy, r.Quiet, r.CPU, r.BrokerCPU, r.BenchCPU, r.PeakMiB, r.Running, r.Finals)
	if r.AwaitedPane {
		line += " pane"
	}
	if g := r.Gateway; g != nil {
		state := "never stale"
		if g.WasStale {
			state = "WAS STALE"
		}
		name := fmt.Sprintf("  at %d clients", g.Clients)
		line += fmt.Sprintf("\n%-27s %v %v %v %5.0f %19d  %s, history up to %.0f s behind",
			name, g.All, g.Busy, g.Quiet, g.CPU, g.PeakMiB, state, g.HistoryLag)
	}
	if r.Recovery != nil {
		line += fmt.Sprintf("\n  %v", r.Recovery)
	}
	return line
}

// results holds rows in the order of their measurement.
type results []row

func (rs results) save(folder string) error {
	text, err := json.MarshalIndent(rs, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, resultsFile), text, 0o600)
}

// redraw reports the results that an earlier run has saved.
func redraw(folder string) error {
	file := filepath.Join(folder, resultsFile)
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var rs results
	if err := json.Unmarshal(text, &rs); err != nil {
		return fmt.Errorf("parse %s: %w", file, err)
	}
	return rs.report(folder)
}

// report prints the rows and the sustained rates, and draws the charts.
func (rs results) report(folder string) error {
	if len(rs) == 0 {
		return nil
	}
	fmt.Printf("\n%s\n", heading)
	for _, r := range rs {
		fmt.Println(r)
	}
	fmt.Println("\nAfter each of these rows, the total of every video was exact.")
	fmt.Println("The sustained rate, at which 99 of 100 likes showed within a second across the end of ten minutes,")
	fmt.Println("ours at the clients of a gateway with a folder, and that of a peer in Kafka:")
	for _, who := range []string{ours, streams, jet} {
		if best := rs.sustained(who); best.Sent > 0 {
			fmt.Printf("  %-8s %.0f likes/s, with %d partitions\n", who, best.Sent, best.Partitions)
		} else {
			fmt.Printf("  %-8s no such row\n", who)
		}
	}
	fmt.Println("The results are in", folder)
	return rs.draw(folder)
}

// sustained returns the row with the highest rate that a contestant has sustained, or an empty row.
func (rs results) sustained(who string) (best row) {
	for _, r := range rs {
		if r.Who == who && r.sustained() && r.Sent > best.Sent {
			best = r
		}
	}
	return best
}
