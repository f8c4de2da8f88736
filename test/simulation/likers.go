package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

const (
	viral     = "viral"     // the video that gets a third of the intents
	doomed    = "doomed"    // the video that is closed and opened again now and then
	unclicked = "unclicked" // the video that only imports give pairs
	secret    = "only gateways know this"
)

// erasurePause is short, so that erasures end with their world.
const erasurePause = 100 * time.Millisecond

// likersPlan returns the plan of a seed's world in which viewers are on.
func likersPlan(seed uint64) plan {
	p := randomPlan(seed)
	r := (&world{plan: p}).rand("likers' plan", 0)
	p.likers, p.viewerPartitions, p.perHour = pick(r, []int{3, 20}), 1+r.IntN(3), pick(r, []int{0, 5, 40})
	p.intentEvery = pick(r, []time.Duration{100 * time.Millisecond, 400 * time.Millisecond, 2 * time.Second})
	p.begin = time.Hour - 30*time.Second // budgets are renewed while faults strike
	// The other worlds strain the other stages. These spend their time on VIEWER.
	p.chaos, p.faultEvery, p.pane = 40*time.Second, min(p.faultEvery, 2*time.Second), 2*time.Second
	p.likeEvery, p.burst, p.videos, p.chunkRecords = time.Second, min(p.burst, 4), min(p.videos, 12), 0
	p.gateways, p.viewers, p.memory, p.bandwidth, p.flood = 0, 0, 0, 0, 0
	// Without any latency, a client that looks for a missing leader would stop fake time.
	p.latency = min(max(p.latency, time.Millisecond), 20*time.Millisecond)
	// Totals equal pairs only while the ingestion topic keeps VIEWER's sums, and no video's counts are erased.
	p.interferences = slices.DeleteFunc(p.interferences, func(name string) bool {
		return slices.Contains([]string{"delete-likes", "delete-records", "adopt", "cut-power", "elect-unclean", "resize", "erase"}, name)
	})
	// VIEWER looks up offsets by time, and kfake would answer without the skew. The hosts' clocks may still be wrong.
	p.skew = 0
	switch seed % 4 {
	case 1, 3:
		p.interferences, p.holdUps = nil, nil
		p.pairLosses = []string{pick(r, pairLosses), pick(r, pairLosses)}
	case 2:
		p.interferences, p.holdUps = nil, []string{pick(r, viewerHoldUps).name}
	}
	chores := [][]string{
		{"import", "backup"}, {"repair", "merge"}, {"import", "failover", "repair"}, {"import", "repair", "unlike"},
	}
	p.chores = chores[(seed+(seed-1)/4)%4] // the first four seeds have all; later ones combine them with each case above
	if p.has("failover") {
		// Copies keep their times. The oracle does not take over the budgets in them.
		p.hostSkew, p.perHour, p.pairLosses, p.interferences = 0, 0, nil, nil
	}
	p.retention = 0
	if !p.has("failover") && seed%5 != 0 { // the oracle takes over no erasure from a copy, and sees no expired step
		p.erasureStep = int(seed % 3)
	}
	p.interferences = slices.DeleteFunc(p.interferences, func(name string) bool { return name == outage })
	if seed%5 == 0 {
		// Chores, lost pairs and forwarded intents all look back at older intents, as far as the retention goes.
		p.chores, p.pairLosses, p.holdUps = nil, []string{waiting}, nil
		p.retention, p.interferences = shortRetention, append([]string{outage}, p.interferences...)
	}
	return p
}

// viewersConfig returns the processors' settings for viewers.
func (w *world) viewersConfig() pairs.Config {
	if w.plan.likers == 0 {
		return pairs.Config{}
	}
	return pairs.Config{
		On: true, Intents: pairs.DefaultIntents, Pairs: pairs.DefaultPairs, Group: w.cfg.Group + "-viewer",
		Partitions: w.plan.viewerPartitions, PerHour: w.plan.perHour, Secret: secret,
		ErasureStep: w.plan.erasureStep, ErasurePause: erasurePause,
	}
}

// viewerTopics returns the topics of viewers, if the world has them.
func (w *world) viewerTopics() []string {
	if w.plan.likers == 0 {
		return nil
	}
	return []string{pairs.DefaultIntents, pairs.DefaultPairs}
}

func liker(n int) string { return fmt.Sprintf("liker-%d", n) }

func (w *world) owner(liker string) int32 { return pairs.Owner(liker, w.plan.viewerPartitions) }

// likedVideos returns the videos that likers choose from. Most of them get anonymous likes as well.
func (c *crowd) likedVideos() []string {
	videos := c.videos()
	return append(videos[:min(6, len(videos))], viral, doomed)
}

// intend sends intents until ctx is done. The intents of a burst race each other.
func (c *crowd) intend(ctx context.Context, rng random) {
	p, videos := &c.w.plan, c.likedVideos()
	parcels := make([]int64, p.viewerPartitions)
	for p.likers > 0 && sleep(ctx, rng.around(p.intentEvery)) {
		for range 1 + rng.IntN(p.burst) {
			in := pairs.Intent{Op: pairs.Like, Viewer: liker(rng.IntN(p.likers)), Video: pick(rng, videos)}
			if rng.oneIn(3) {
				in.Video = viral
			}
			unlike, to := pairs.Intent{Op: pairs.Unlike, Viewer: in.Viewer, Video: in.Video}, c.w.owner(in.Viewer)
			switch x := rng.IntN(100); {
			case x < 40:
				c.send(to, in)
			case x < 65:
				c.send(to, unlike)
			case x < 75:
				c.send(to, in, in)
			case x < 87:
				c.send(to, in, unlike, in, unlike)
			case x < 90:
				c.send(to, pairs.Intent{Op: pairs.Erase, Viewer: in.Viewer})
			case x < 93: // an API that has not noticed a resize
				c.send(int32(rng.IntN(p.viewerPartitions)), in)
			case x < 95 && !c.w.healed.Load(): // its warning would pass for that of a hold-up
				c.send(to, pairs.Intent{Op: '?', Viewer: in.Viewer, Video: in.Video})
			case c.w.plan.has("failover"): // the oracle would have to take over the state of the next two from the copy
			case x < 98 && c.w.healed.Load(): // so that a repair lasts
			case x < 98:
				c.send(to, pairs.Intent{Op: pick(rng, []pairs.Op{pairs.Close, pairs.Open, pairs.Open}), Video: doomed})
			default: // an import of release 0.3.0, which starts over now and then
				rows := []pairs.Row{{Viewer: in.Viewer, Video: in.Video, At: 1}, {Viewer: in.Viewer, Video: viral, At: 2}}
				c.send(to, pairs.Intent{Op: pairs.Import, Parcel: &pairs.Parcel{Seq: parcels[to], Rows: rows}})
				parcels[to] = (parcels[to] + 1) % int64(2+rng.IntN(8))
			}
		}
	}
}

// send sends intents to a partition, all at once. A liker who gets a receipt reads with it.
func (c *crowd) send(partition int32, intents ...pairs.Intent) {
	for _, in := range intents {
		c.busy.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 4*time.Second)
			defer cancel()
			r := &kgo.Record{Topic: pairs.DefaultIntents, Partition: partition, Value: in.AppendValue(nil)}
			if in.Viewer != "" {
				r.Key = []byte(in.Viewer)
			}
			err := c.intents.ProduceSync(ctx, r).FirstErr()
			if err == nil && in.Viewer != "" && partition == c.w.owner(in.Viewer) && r.Offset%3 == 0 {
				c.w.readEverywhere(in.Viewer, r.Offset+1)
			}
		})
	}
}

// reading is a processor's answer to a read with a receipt.
type reading struct {
	host, liker string
	next        int64 // the offset after the receipt's intent
	likes       []pairs.Liked
}

// readEverywhere asks all processors at once, since zombies and standbys must not give a wrong answer either.
// In calm times, one of them must answer.
func (w *world) readEverywhere(liker string, next int64) {
	calm, lives := w.calmSince.Load() != nil, w.running()
	answers := make(chan bool)
	for _, l := range lives {
		go func() { answers <- l.read(liker, next) }()
	}
	answered := false
	for range lives {
		answered = <-answers || answered
	}
	if calm && !answered {
		w.addViolation("I14: no faults struck, but no processor answered %s's read before offset %d", liker, next)
	}
}

// read asks a processor what a liker likes, keeps the answer for the judge, and reports whether there was one.
func (l *life) read(liker string, next int64) bool {
	w, handler := l.h.w, l.reads.Load()
	if handler == nil {
		return false
	}
	q := pairs.Query{Partition: w.owner(liker), Viewer: liker, Next: next, Limit: pairs.MaxCheck}
	if info := w.cluster.TopicInfo(pairs.DefaultIntents); info != nil {
		q.Topic = pairs.ShortID(info.TopicID)
	}
	if next%2 == 0 {
		q.Limit, q.Videos = 0, slices.Concat(w.crowd.likedVideos(), choreVideos, []string{unclicked})
	}
	body, _ := json.Marshal(q)
	r, answer := httptest.NewRequest(http.MethodPost, pairs.ReadPath, bytes.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+secret)
	(*handler).ServeHTTP(answer, r)
	if slices.Contains([]int{http.StatusMisdirectedRequest, http.StatusServiceUnavailable, http.StatusConflict}, answer.Code) {
		return false
	}
	var a pairs.Answer
	if err := json.Unmarshal(answer.Body.Bytes(), &a); err != nil || answer.Code != http.StatusOK {
		w.addViolation("I14: %s answered %s with %d %s", l.h.name, body, answer.Code, answer.Body)
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readings = append(w.readings, reading{l.h.name, liker, next, a.Likes})
	return true
}

// readAllPairs reads every liker's likes as of the last intent, which shows what is in the stores.
func (w *world) readAllPairs() {
	if w.plan.likers == 0 {
		return
	}
	s := w.observer.snapshot()
	for n := range w.plan.likers + dormant + fans {
		intents := slices.DeleteFunc(s.read(topicPartition{pairs.DefaultIntents, w.owner(liker(n))}), (*seen).isGone)
		if len(intents) == 0 {
			continue
		}
		next := intents[len(intents)-1].Offset + 1
		if !slices.ContainsFunc(w.running(), func(l *life) bool { return l.read(liker(n), next) }) {
			w.addViolation("I14: at rest, no processor answers %s's read before offset %d", liker(n), next)
		}
	}
}
