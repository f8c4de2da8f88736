// Command pairs measures "one like per viewer". `make bench-pairs` starts a broker and runs it.
//
// For each workload, one processor with default settings works off a backlog of intents, and the run fails unless the
// total of every video equals its distinct pairs. The last tenth is also timed by itself, and compared with other
// systems that hold the same pairs. With the pairs of the last workload in place, an API and a gateway join the
// processor: the command compares viewers' likes with anonymous ones, and a check of likes with a read of counts.
package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"flag"
	"fmt"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/rig"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.programs, "programs", "dist", "the folder with the programs processor, functions and gateway")
	flag.StringVar(&o.work, "work", "viral,zipf", "the workloads")
	flag.IntVar(&o.intents, "intents", 10_000_000, "the size of a backlog")
	flag.IntVar(&o.partitions, "partitions", 12, "partitions of the intents")
	flag.IntVar(&o.processors, "processors", 1, "how many processors share the partitions")
	flag.IntVar(&o.rate, "rate", 2000, "likes per second while latency is measured; half of them are anonymous")
	flag.DurationVar(&o.span, "for", 20*time.Second,
		"how long each measurement over HTTP lasts; 0 measures only the backlogs")
	flag.StringVar(&o.peers, "peers", "", "the script that measures PostgreSQL and Redis")
	flag.StringVar(&o.profile, "profile", "", "a file for a CPU profile of a processor: ten seconds of the last tenth")
	o.Main("bench pairs", o.run)
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	programs, work, peers, profile string
	intents, partitions, rate      int
	processors                     int
	span                           time.Duration
}

func (o *options) run(ctx context.Context) error {
	names := strings.Split(o.work, ",")
	for _, name := range names {
		if workloads[name] == nil || min(o.intents, o.partitions, o.processors) < 1 ||
			o.rate <= 2*probeRate || flag.NArg() > 0 {
			return fmt.Errorf("usage: pairs [flags], with -work of zipf and viral, and -rate above %d; see -h", 2*probeRate)
		}
	}
	if err := o.Claim(ctx); err != nil {
		return err
	}
	peers, err := o.measurePeers(ctx, names) // first, so that a missing program is noticed at once
	if err != nil {
		return err
	}
	for i, name := range names {
		if err := o.measure(ctx, name, peers, i == len(names)-1 && o.span > 0); err != nil {
			return err
		}
	}
	return nil
}

// measure runs one workload on new topics.
func (o *options) measure(ctx context.Context, work string, peers []peer, overHTTP bool) (err error) {
	key := rand.Text() + rand.Text()
	secret := rand.Text() + rand.Text()
	run, err := o.Begin("MODE=prod", "KAFKA_GROUP_ID_FOR_WORKER="+work,
		"COUNTER_VIEWERS=on", "COUNTER_VIEWERS_SECRET="+rand.Text()+rand.Text(),
		"COUNTER_TOKEN_SECRET="+secret, "COUNTER_TOKEN_ISSUER="+issuer, "COUNTER_TOKEN_AUDIENCE="+audience,
		fmt.Sprint("VIEWER_INTENTS_TOPIC_PARTITIONS=", o.partitions),
		fmt.Sprintf("COUNTER_API_KEYS=bench:%x", sha256.Sum256([]byte(key))))
	if err != nil {
		return err
	}
	defer run.End(&err)
	f := &fleet{options: o, Run: run, key: key, secret: secret}
	whole, tenth, err := f.backlog(ctx, work)
	if err != nil {
		return err
	}
	fmt.Printf("\n%s: every total equals its pairs\n", work)
	whole.print("whole backlog", "Pairs/work="+work)
	if tenth.likes > 0 { // a tiny backlog is gone between two looks
		tenth.print("last tenth", "PairsLastTenth/work="+work)
		tenth.compare(work, peers)
	}
	if !overHTTP {
		return nil
	}
	return f.overHTTP(ctx)
}
