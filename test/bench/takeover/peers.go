//go:build unix

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"distributed-counter/test/bench/program"
)

// peerTrial is a line that the script probes.sh prints, in JSON. It gives the number of
// seconds for which the counts of Kafka Streams stood still in one trial.
type peerTrial struct {
	Name       string  `json:"name"`
	Standstill float64 `json:"standstill_s"`
}

// measurePeers measures how long the counts of Kafka Streams stand still when one of its
// instances is killed. The script probes.sh in the folder o.peers does the measuring. It prints
// one line for the classic group protocol and one for the streams protocol.
func measurePeers(ctx context.Context, o options) error {
	all := make(map[string]program.Times)
	var names []string
	for range o.peerTrials {
		cmd := exec.CommandContext(ctx, filepath.Join(o.peers, "probes.sh"), "failover", "failover-streams")
		cmd.Env = append(os.Environ(), "BROKER="+o.Brokers()[0])
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return fmt.Errorf("%s: %w", cmd, err)
		}
		for line := range bytes.Lines(out) {
			var t peerTrial
			if err := json.Unmarshal(line, &t); err != nil {
				return fmt.Errorf("%s: %w in %q", cmd, err, line)
			}
			if !slices.Contains(names, t.Name) {
				names = append(names, t.Name)
			}
			all[t.Name] = append(all[t.Name], time.Duration(t.Standstill*float64(time.Second)))
		}
	}
	fmt.Printf("Kafka Streams after kill -9, %d trials of each group protocol\n", o.peerTrials)
	for _, name := range names {
		fmt.Printf("%-28s%s\n", name, all[name].Row())
		program.PrintLine(os.Stdout, "Takeover/event=kill/who="+name, all[name].Values()...)
	}
	return nil
}
