package main

import (
	"context"
	"crypto/md5" //nolint:gosec // see uuid
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/test/bench/internal/rig"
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

func videoID(i uint64) string  { return uuid("video", i) }
func viewerID(i uint64) string { return uuid("viewer", i) }

// uuid returns what md5(kind || i)::uuid is in PostgreSQL, whose load generator cannot read ids from a file.
func uuid(kind string, i uint64) string {
	sum := md5.Sum(strconv.AppendUint([]byte(kind), i, 10)) //nolint:gosec // protects nothing
	h := hex.EncodeToString(sum[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}

// pair holds the numbers of a video and a viewer.
type pair uint64

func (p pair) video() string  { return videoID(uint64(p / viewers)) }
func (p pair) viewer() string { return viewerID(uint64(p % viewers)) }

// draw returns the intents of a workload, the same in every run.
func (o *options) draw(work string) []pair {
	r, all := rand.New(rand.NewPCG(1, 2)), make([]pair, o.intents)
	next := workloads[work](r)
	for i := range all {
		all[i] = pair(next()*viewers + r.Uint64N(viewers))
	}
	return all
}

// nineTenths returns the number of intents before the last tenth.
func (o *options) nineTenths() int { return o.intents * 9 / 10 }

// distinct sorts intents, and drops the repeated ones.
func distinct(intents []pair) []pair {
	slices.Sort(intents)
	return slices.Compact(intents)
}

// load writes a backlog of likes, and returns the distinct pairs of each video.
func (o *options) load(ctx context.Context, work string) (map[string]int64, error) {
	all := o.draw(work)
	err := o.Load(ctx, func(send func(*kgo.Record) bool) {
		for _, p := range all {
			in := pairs.Intent{Op: pairs.Like, Viewer: p.viewer(), Video: p.video()}
			if !send(&kgo.Record{Topic: pairs.DefaultIntents, Partition: pairs.Owner(in.Viewer, o.partitions),
				Key: []byte(in.Viewer), Value: in.AppendValue(nil)}) {
				return
			}
		}
	}, rig.Backlog...)
	if err != nil {
		return nil, err
	}
	totals := map[string]int64{}
	for _, p := range distinct(all) {
		totals[p.video()]++
	}
	return totals, nil
}
