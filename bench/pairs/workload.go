package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/internal/rig"
	"distributed-counter/internal/pairs"
)

// Every viewer is as likely as any other.
const videos, viewers = 100_000, 10_000_000

// workloads has, by name, the ways to choose videos.
var workloads = map[string]func(*rand.Rand) func() uint64{
	"zipf": func(r *rand.Rand) func() uint64 { return rand.NewZipf(r, 1.1, 1, videos-1).Uint64 },
	"viral": func(r *rand.Rand) func() uint64 {
		return func() uint64 {
			if r.IntN(10) > 0 {
				return 0
			}
			return 1 + r.Uint64N(videos-1)
		}
	},
}

const uuidLength = 36

func videoID(i uint64) string  { return uuid(i, 1) }
func viewerID(i uint64) string { return uuid(i, 2) }

func uuid(i, kind uint64) string {
	r := rand.NewPCG(i, kind)
	a, b := r.Uint64(), r.Uint64()
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", a>>32, uint16(a>>16), uint16(a), b>>48, b<<16>>16)
}

// load writes a backlog of likes, the same in every run, and returns the distinct pairs of each video.
func (o *options) load(ctx context.Context, work string) (map[string]int64, error) {
	ids := make([]string, videos)
	for i := range ids {
		ids[i] = videoID(uint64(i))
	}
	r, all := rand.New(rand.NewPCG(1, 2)), make([]uint64, o.intents)
	next := workloads[work](r)
	err := o.Load(ctx, func(send func(*kgo.Record) bool) {
		for i, ok := 0, true; i < len(all) && ok; i++ {
			video, viewer := next(), r.Uint64N(viewers)
			all[i] = video*viewers + viewer
			in := pairs.Intent{Op: pairs.Like, Viewer: viewerID(viewer), Video: ids[video]}
			ok = send(&kgo.Record{Topic: pairs.DefaultIntents, Partition: pairs.Owner(in.Viewer, o.partitions),
				Key: []byte(in.Viewer), Value: in.AppendValue(nil)})
		}
	}, rig.Backlog...)
	if err != nil {
		return nil, err
	}
	slices.Sort(all)
	totals := map[string]int64{}
	for _, pair := range slices.Compact(all) {
		totals[ids[pair/viewers]]++
	}
	return totals, nil
}
