package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"distributed-counter/test/bench/program"
)

// restart prints the open files of each process. It then restarts each program, and prints the time and the memory that
// this takes. The broker goes on running.
func (b *bench) restart(ctx context.Context, name string) error {
	for _, s := range b.sites {
		if s.peer {
			continue
		}
		for i, p := range s.parts {
			files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.pid))
			if err != nil {
				return fmt.Errorf("count the open files of %s: %w", p.name, err)
			}
			values := []program.Value{{N: float64(len(files)), Unit: "open-files"}}
			if p.program != nil {
				if _, err := s.run.Stop(p.program); err != nil {
					return err
				}
				if s.parts[i], err = b.launch(ctx, s, p.name); err != nil {
					return err
				}
				p = s.parts[i]
				values = append(values,
					program.Value{N: float64(time.Since(p.program.Began).Milliseconds()), Unit: "ms-to-ready"},
					program.Value{N: float64(program.CPU(p.pid).Milliseconds()), Unit: "cpu-ms"},
					program.Value{N: float64(program.Peak(p.pid) >> 20), Unit: "peak-MiB"})
			}
			program.PrintLine(os.Stdout, "Site/work="+name+"/who="+s.name+"/part="+p.name, values...)
		}
		if err := s.recount(ctx); err != nil {
			return err
		}
	}
	return nil
}
