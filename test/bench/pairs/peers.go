package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// peer is the result of another system.
type peer struct {
	name, work string
	rate       float64 // new likes per second
}

// measurePeers runs the script of -peers, whose lines have a system, a workload, its new likes, its seconds and its
// server's CPU seconds. The script gets the seconds of -for as its argument, and in INTENTS a folder: see writeIntents.
func (o *options) measurePeers(ctx context.Context, works []string) (peers []peer, err error) {
	if o.peers == "" {
		return nil, nil
	}
	folder, err := os.MkdirTemp(o.Dir, "bench-")
	if err != nil {
		return nil, fmt.Errorf("make a folder: %w", err)
	}
	defer func() { _ = os.RemoveAll(folder) }() // a leftover folder must not fail the benchmark
	for _, work := range works {
		if err := o.writeIntents(folder, work); err != nil {
			return nil, err
		}
	}
	cmd := exec.CommandContext(ctx, o.peers, fmt.Sprint(max(int(o.span.Seconds()), 1)))
	cmd.Env = append(os.Environ(), "INTENTS="+folder)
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

// writeIntents writes WORK.pairs, with the pairs of the first nine tenths of a workload, and WORK.intents, with the
// last tenth. Each line has a viewer, a tab and a video.
func (o *options) writeIntents(folder, work string) error {
	all, path := o.draw(work), filepath.Join(folder, work)
	first, last := all[:o.nineTenths()], all[o.nineTenths():]
	return errors.Join(writePairs(path+".pairs", distinct(first)), writePairs(path+".intents", last))
}

func writePairs(path string, all []pair) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	for _, p := range all {
		fmt.Fprintf(w, "%s\t%s\n", p.viewer(), p.video())
	}
	return errors.Join(w.Flush(), f.Close())
}
