package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
)

// peer is the result of another system.
type peer struct {
	name, work string
	rate       float64 // new likes per second
}

// measurePeers runs the script of -peers, whose lines have a system, a workload, its new likes, its seconds and its
// server's CPU seconds.
func (o *options) measurePeers(ctx context.Context) (peers []peer, err error) {
	if o.peers == "" {
		return nil, nil
	}
	cmd := exec.CommandContext(ctx, o.peers, fmt.Sprint(max(int(o.span.Seconds()), 1)))
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // so that it stops its servers
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.peers, err)
	}
	for line := range strings.Lines(string(out)) {
		var p peer
		var likes, seconds, cpu float64
		if _, err := fmt.Sscan(line, &p.name, &p.work, &likes, &seconds, &cpu); err != nil {
			return nil, fmt.Errorf("%s printed %q: %w", o.peers, line, err)
		}
		p.rate = likes / seconds
		fmt.Printf("%s, %s: %.0f new likes/s, %.1f µs of the server's CPU each\n", p.name, p.work, p.rate, cpu*1e6/likes)
		peers = append(peers, p)
	}
	return peers, nil
}
