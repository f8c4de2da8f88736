package simulation

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/settings"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// slip is an operator's mistake. The function makes it and corrects it, and may leave hosts halted.
type slip struct {
	name string
	do   func(*careless)
}

var slips = append([]slip{
	{"an empty cluster", func(o *careless) { o.emptyCluster(false) }},
	{"an empty cluster, and folders without origins", func(o *careless) { o.emptyCluster(true) }},
	{"another environment's cluster", (*careless).liveCluster},
	{"another environment's folder", (*careless).wrongFolder},
	{"an old folder", func(o *careless) { o.oldFolder(func() {}) }},
	{"an old folder of an earlier changelog", func(o *careless) { o.oldFolder(o.replaceChangelog) }},
	{"a second fleet", func(o *careless) { o.secondFleet("staging") }},
	{"a second fleet in the same group", func(o *careless) { o.secondFleet(o.cfg.Group) }},
	{laggingCopy, (*careless).failOver},
}, misspellings()...)

const laggingCopy = "a lagging copy"

// misspellings returns a slip for each setting that names a topic or the processors' group.
func misspellings() (all []slip) {
	for _, row := range settings.Table() {
		if strings.HasSuffix(row.Name, "_TOPIC_NAME") && strings.Contains(row.UsedBy, "processor") || row.Name == groupSetting {
			all = append(all, slip{"a misspelled " + row.Name, func(o *careless) { o.misspell(row.Name) }})
		}
	}
	return all
}

const groupSetting = "KAFKA_GROUP_ID_FOR_WORKER"

func (o *careless) emptyCluster(forget bool) {
	other := o.otherCluster()
	defer other.close()
	hosts := o.victims()
	for _, h := range hosts {
		if forget {
			h.forgetOrigins()
		}
	}
	o.misrun(hosts, func(_ *pipeline.Config, to *wire) { to.net = &other.net })
}

func (o *careless) liveCluster() {
	staging := o.otherCluster()
	defer staging.close()
	stopLikes := o.launch(staging)
	if o.rng.oneIn(2) {
		o.halt(staging.hosts...) // the visitors get all partitions
	}
	o.misrun(o.victims(), func(_ *pipeline.Config, to *wire) { to.net = &staging.net })
	o.revive()
	o.settle(staging)
	stopLikes()
	o.wantExact(staging)
}

// wrongFolder gives a host stores that have published later panes than the fleet has.
func (o *careless) wrongFolder() {
	h := o.victims()[0]
	staging := o.otherCluster()
	o.launch(staging)()
	o.halt(staging.hosts...)
	staging.close()
	own := h.swap(staging.hosts[0].swap(folder{}))
	if o.rng.oneIn(2) { // otherwise nobody notices
		o.misrun([]*host{h}, func(*pipeline.Config, *wire) {})
		h.swap(own)
	}
}

// oldFolder puts a host's folder away, and brings it back after the fleet has gone on without it.
func (o *careless) oldFolder(meanwhile func()) {
	h := o.victims()[0]
	old := h.swap(o.emptyFolder())
	o.settle(o.world)
	meanwhile()
	o.victims()
	h.swap(old)
}

// replaceChangelog deletes the changelog. The present stores fill the new one, or the next ones have to.
func (o *careless) replaceChangelog() {
	o.rebuilt = true
	o.halt(o.hosts...)
	o.deleteTopic(o.topics.Changelog)
	if o.rng.oneIn(2) {
		o.settle(o.world)
	}
}

// secondFleet runs a fleet that has likes of the same videos, and some of the first fleet's topics.
// It may have counted in topics of its own before.
func (o *careless) secondFleet(group string) {
	o.others++
	name := fmt.Sprintf("staging%d-", o.others)
	topics := likes.Topics{
		Ingestion: name + "likes", Repartition: name + "sums", Live: name + "running", Dead: name + "dead",
		Aggregations: [...]string{name + "1", name + "5", name + "10"},
	}
	if group != o.cfg.Group {
		group = name + group
	}
	intents, pairTopic := name+"intents", name+"pairs"
	h := &host{w: o.world, name: name + "p"}
	h.swap(o.emptyFolder())
	cl := o.client(kgo.DefaultProduceTopic(topics.Ingestion), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	defer cl.Close()
	if err := o.cluster.CreateTopic(topics.Ingestion, 3, nil); err != nil {
		o.addViolation("create topic %s: %v", topics.Ingestion, err)
	}
	run := func() {
		for _, video := range o.crowd.videos() {
			if err := cl.ProduceSync(context.Background(), kgo.StringRecord(video)).FirstErr(); err != nil {
				o.addViolation("like a video of the second fleet: %v", err)
			}
		}
		o.note("a second fleet in group %s has the topics %v", group, topics)
		o.misrun([]*host{h}, func(c *pipeline.Config, _ *wire) {
			c.Group, c.Topics = group, topics.WithInternal()
			c.Viewers.Group, c.Viewers.Intents, c.Viewers.Pairs = group+"-viewer", intents, pairTopic
		})
	}
	if o.rng.oneIn(2) {
		run()
	}
	for range 1 + o.rng.IntN(2) {
		pick(o.rng, []func(){
			func() { topics.Ingestion = o.topics.Ingestion },
			func() { topics.Repartition = o.topics.Repartition },
			func() { topics.Live = o.topics.Live },
			func() { intents = pairs.DefaultIntents },
			func() { pairTopic = pairs.DefaultPairs },
			func() { topics.Aggregations = o.topics.Aggregations },
		})()
	}
	run()
}

func (o *careless) misspell(setting string) {
	o.others++
	environ := []string{fmt.Sprint(setting, "=typo-", o.others)}
	if setting != groupSetting {
		environ = append(environ, groupSetting+"="+o.cfg.Group)
	}
	s, _, err := settings.Load(environ)
	if err != nil {
		o.t.Fatal(err)
	}
	hosts := o.victims()
	if o.rng.oneIn(2) { // as in containers without volumes
		for _, h := range hosts {
			h.swap(o.emptyFolder())
		}
	}
	o.misrun(hosts, func(c *pipeline.Config, _ *wire) {
		v := s.Pairs()
		c.Group, c.Topics, c.Viewers.Group, c.Viewers.Intents, c.Viewers.Pairs = s.Group, s.Topics, v.Group, v.Intents, v.Pairs
		if c.Topics.Ingestion != o.topics.Ingestion {
			c.IngestionPartitions += 2 // a task of a partition that the right topic lacks has no position there
		}
	})
}

// failOver moves the fleet to copies of its topics. The copy of the changelog lags, so the stores are ahead of it.
func (o *careless) failOver() {
	for _, h := range o.hosts {
		h.stop()
	}
	o.rebuilt, o.lostSums = true, true
	fault := o.cluster.Fault(kfake.Fault{
		Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1,
		When: func(r kmsg.Request) bool { return r.(*kmsg.ProduceRequest).TransactionID == nil },
	})
	time.Sleep(time.Second) // let the likes in flight arrive
	for _, topic := range append(o.topics.Aggregations[:], o.topics.Ingestion) {
		o.copyTopic(topic, nil)
	}
	o.copyTopic(o.topics.Changelog, func(n int) int { return o.rng.IntN(n/2 + 1) })
	o.crowd.plain.PurgeTopicsFromClient(o.topics.Ingestion)
	fault.Remove()
	for _, topic := range []string{o.topics.Repartition, o.topics.Positions, o.topics.Live} {
		o.deleteTopic(topic)
	}
	// The processors create the missing topics, and demand an adoption.
	for _, h := range o.hosts {
		h.slip = func(*pipeline.Config, *wire) {}
		select {
		case <-h.start().done:
		case <-time.After(mended):
			o.addViolation("%s keeps running on copied topics, although nobody has run counter adopt", h.name)
			h.stop()
		}
		h.slip = nil
	}
	_ = o.operate(o.rng, "adopt", func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		plan, err := f.PlanAdoption(ctx)
		if err != nil || plan == nil {
			return err
		}
		return f.Force().Adopt(ctx, plan)
	})
}
