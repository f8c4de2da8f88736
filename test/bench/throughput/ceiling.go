package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/program"
)

// countInMaps counts the likes of a topic in maps. It is the baseline named "ceiling", which
// stores and publishes nothing. It runs in a process of its own, and prints two numbers: the nanoseconds that
// the counting took, and the peak memory of the process in bytes.
func countInMaps(ctx context.Context, o options, topic string) error {
	cl, err := o.NewClient(kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if err != nil {
		return err
	}
	defer cl.Close()
	began := time.Now()
	type window struct {
		minutes int
		start   int64
	}
	counts := make(map[window]map[string]uint64)
	for n := 0; n < o.likes; {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		fetches.EachRecord(func(r *kgo.Record) {
			n++
			unix := r.Timestamp.Unix()
			for _, minutes := range windows {
				w := window{minutes, unix - unix%int64(60*minutes)}
				m := counts[w]
				if m == nil {
					m = make(map[string]uint64)
					counts[w] = m
				}
				m[string(r.Value)]++
			}
		})
	}
	fmt.Println(time.Since(began).Nanoseconds(), program.Peak(os.Getpid()))
	return nil
}
