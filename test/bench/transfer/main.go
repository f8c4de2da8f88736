// Command transfer measures "counter import" and "counter export". `make bench-transfer` starts a broker and runs it.
//
// For each size, it imports a file of random ids into new topics with one processor, exports the totals again, and
// checks that both files have the same rows. CPU time and memory are those of the command alone; the processor's
// CPU time is shown beside them.
package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.processor, "processor", "dist/processor", "the processor")
	flag.StringVar(&o.counter, "counter", "dist/counter", "the program to measure")
	flag.StringVar(&o.rows, "rows", "1000000,10000000", "the numbers of totals, one for each run")
	o.Main("bench transfer", o.run)
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	processor, counter, rows string
}

func (o *options) run(ctx context.Context) error {
	var sizes []int
	for text := range strings.SplitSeq(o.rows, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil || n < 1 || flag.NArg() > 0 {
			return errors.New("usage: transfer [flags], with -rows such as 100000,1000000; see -h")
		}
		sizes = append(sizes, n)
	}
	if err := o.Claim(ctx); err != nil {
		return err
	}
	fmt.Println("command        rows   seconds   CPU s   peak MB   processor's CPU s")
	for _, rows := range sizes {
		if err := o.measure(ctx, rows); err != nil {
			return err
		}
	}
	return nil
}

func (o *options) measure(ctx context.Context, rows int) (err error) {
	run, err := o.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	in, out := run.Path("in.csv"), run.Path("out.csv")
	if err := writeTotals(in, rows); err != nil {
		return fmt.Errorf("write the totals: %w", err)
	}
	run.Env = append(run.Env, "TMPDIR="+run.Folder)
	p, err := run.Ready(ctx, o.processor)
	if err != nil {
		return err
	}
	for _, args := range [][]string{{"import", "--yes", in}, {"export", "--wait", out}} {
		began, before := time.Now(), program.CPU(p.PID())
		var output bytes.Buffer
		cmd := exec.CommandContext(ctx, o.counter, args...)
		cmd.Stdout, cmd.Stderr = &output, &output
		usage, err := run.Execute(cmd)
		if err != nil {
			return fmt.Errorf("counter %s: %w\n%s", args[0], err, output.Bytes())
		}
		took, cpu, processor := time.Since(began).Seconds(), usage.CPU.Seconds(), program.CPU(p.PID())-before
		fmt.Printf("%-8s %10d %9.1f %7.1f %9d %19.1f\n", args[0], rows, took, cpu, usage.Peak>>20, processor.Seconds())
		program.PrintLine(os.Stdout, fmt.Sprintf("Transfer/command=%s/rows=%d", args[0], rows),
			program.Value{N: took, Unit: "s"}, program.Value{N: cpu, Unit: "cpu-s"},
			program.Value{N: float64(usage.Peak >> 20), Unit: "peak-MB"})
	}
	return compare(in, out)
}

// writeTotals writes a file with ids in the form of UUIDs, in no order.
func writeTotals(path string, rows int) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w, r := bufio.NewWriter(f), rand.New(rand.NewPCG(1, 2))
	fmt.Fprintln(w, "video,total")
	for range rows {
		a, b := r.Uint64(), r.Uint64()
		fmt.Fprintf(w, "%08x-%04x-%04x-%04x-%012x,%d\n",
			a>>32, uint16(a>>16), uint16(a), b>>48, b<<16>>16, 1+r.IntN(1_000_000))
	}
	return errors.Join(w.Flush(), f.Close())
}

// compare checks that two files have the same lines, in any order.
func compare(in, out string) error {
	var sums [2]uint64
	seed := maphash.MakeSeed()
	for i, path := range []string{in, out} {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			sums[i] += maphash.Bytes(seed, lines.Bytes())
		}
		if err := errors.Join(lines.Err(), f.Close()); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
	}
	if sums[0] != sums[1] {
		return errors.New("the exported totals differ from the imported ones")
	}
	return nil
}
