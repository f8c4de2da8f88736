package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"
)

// peerRun is the result of another stream processor, such as Kafka Streams. The script bench.sh
// prints this result as JSON, in its last line. CPU time is measured from the moment when the stream
// processor is ready, so the start of a JVM is excluded.
type peerRun struct {
	Ready     float64 `json:"start_to_ready_s"`
	Count     float64 `json:"count_s"`
	Close     float64 `json:"close_s"`
	Warm      float64 `json:"warm_events_per_s"` // over the second half of the likes
	WarmCPU   float64 `json:"warm_cpu_s_per_M"`
	CPU       float64 `json:"cpu_s_per_M"`
	BrokerCPU float64 `json:"broker_cpu_s_per_M"`
	RSS       int64   `json:"peak_rss_mb"`
	Exact     bool    `json:"exact"`
	Err       string  `json:"err"`
}

// measurePeer measures another stream processor, with the workload and the broker that are
// used for our processor. The script bench.sh in the folder o.peers loads the topic, runs the
// program, checks its output and prints the result.
func measurePeer(ctx context.Context, o options, w *workload, who string) (result, error) {
	cmd := exec.CommandContext(ctx, filepath.Join(o.peers, "bench.sh"), w.name, strconv.Itoa(w.likes), "1", who)
	cmd.Env = append(os.Environ(), "BROKER="+o.Broker)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return result{}, fmt.Errorf("%s: %w", cmd, err)
	}
	lines := bytes.Split(bytes.TrimSpace(out), []byte("\n"))
	var p peerRun
	if err := json.Unmarshal(lines[len(lines)-1], &p); err != nil {
		return result{}, fmt.Errorf("%s: %w in %q", cmd, err, out)
	}
	if !p.Exact || p.Err != "" {
		return result{}, fmt.Errorf("%s: the counts are not exact: %s", cmd, out)
	}
	seconds := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
	million := float64(w.likes) / 1e6
	return result{
		who: who, likes: w.likes, rss: p.RSS << 20,
		ready: seconds(p.Ready), took: seconds(p.Count + p.Close),
		cpu: seconds(p.CPU * million), brokerCPU: seconds(p.BrokerCPU * million),
		spread: fmt.Sprintf("over the second half of the likes: %.0f likes/s, %.1f CPU s per million",
			p.Warm, p.WarmCPU),
	}, nil
}
