package main

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

var backfillSites = flag.Uint64("backfills", 30, "how many invented sites TestBackfillOfInventedSites tries")

// Whatever an owner exports, the history gets the true likes, or the command names the option that is missing. An owner
// who follows the advice ends with the true likes. With -v, the test logs how the tables have fared.
func TestBackfillOfInventedSites(t *testing.T) {
	race.SkipSlow(t)
	const perFleet = 30 // each restart of the gateway reads all totals
	tally := map[string]int{}
	for first := uint64(0); first < *backfillSites; first += perFleet {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			inBackfillSite(t, func(b *backfillSite) { b.moveIn(first, min(first+perFleet, *backfillSites), tally) })
		})
	}
	for _, fate := range slices.Sorted(maps.Keys(tally)) {
		t.Logf("%4d %s", tally[fate], fate)
	}
}

// moveIn imports and backfills the sites with the seeds in [first, end), and counts the fates of their tables.
func (b *backfillSite) moveIn(first, end uint64, tally map[string]int) {
	var owners []*owner
	totals := "video,total"
	for seed := first; seed < end; seed++ {
		s, kind := newOldSite(seed), []string{"single likes", "daily counts", "snapshots"}[seed%3]
		owners = append(owners, &owner{b: b, site: s, table: s.export(kind, oneOf(s.rng, layouts[kind]...)), seed: seed})
		for _, v := range s.videos {
			totals += fmt.Sprintf("|%s,%d", v.id, v.total())
		}
	}
	b.feeds("import", totals, exitGood, "imported")
	for _, o := range owners {
		tally[o.table.kind+": "+o.moveIn()]++
		if o.table.header == "video,time" && o.isRight() {
			tally["another zone: "+o.repeat()]++
		}
	}
}

// owner knows what the table means, but passes an option only if the command names it.
type owner struct {
	b       *backfillSite
	site    *oldSite
	table   *oldTable
	seed    uint64
	options []string
}

func (o *owner) fail(v verdict, why string) {
	o.b.Errorf("site %d, %s for %d days, with %q: %s\n%.300s\n%s%s",
		o.seed, o.site.trend, o.site.days, o.options, why, o.table.text(), v.plan, strings.Join(v.advice, "\n"))
}

func (o *owner) run(more ...string) verdict {
	return o.b.try(o.table.text(), append(strings.Fields(strings.Join(o.options, " ")), more...)...)
}

// isRight reports whether the history has the table's likes, each on its day.
func (o *owner) isRight() bool {
	for id, likes := range o.table.likes {
		if o.b.sum(id, "2000-01-01") != likes || o.table.firstDay != nil && o.b.sum(id, "1999-03-02") != o.table.firstDay[id] {
			return false
		}
	}
	return true
}

// follow takes the options that the messages name, if they are true of the table. It reports whether there are any.
func (o *owner) follow(messages ...string) bool {
	before, options := len(o.options), named(messages)
	for _, option := range o.table.needs {
		isNamed := slices.Contains(options, option) ||
			strings.HasPrefix(option, "--count-column") && slices.Contains(options, "--count-column NAME")
		if isNamed && !slices.Contains(o.options, option) {
			o.options = append(o.options, option)
		}
	}
	if len(o.options) > before {
		return true
	}
	accept := slices.IndexFunc(options, func(option string) bool { return strings.HasPrefix(option, "--accept") })
	switch {
	case o.table.kind == "single likes" && accept >= 0:
		o.options = append(o.options, options[accept])
	case o.table.kind == "single likes" && slices.Contains(options, "--count-column none"):
		o.options = append(o.options, "--count-column none")
	case o.table.kind == "daily counts" && slices.Contains(options, "--cumulative=false"):
		o.options = append(o.options, "--cumulative=false")
	case slices.Contains(options, "--ignore-totals") && !slices.Contains(o.options, "--ignore-totals"):
		o.options = append(o.options, "--ignore-totals") // the last resort, which is right only for likes that were taken back
	}
	return len(o.options) > before
}

// moveIn backfills the table until the command names nothing more to do. It returns what has become of the first run.
func (o *owner) moveIn() (fate string) {
	v := o.run()
	fate = o.judge(v)
	for range 4 {
		switch {
		// The owner pays no heed to the plan unless the result is silent, and undoes a backfill only if told to.
		case o.follow(v.advice...):
			if v.Added > 0 && slices.Contains(named(v.advice), "undo") {
				o.b.undo()
			}
		// Had the owner read the plan, the backfill would not have run.
		case o.follow(v.plan):
			o.b.undo()
		case !o.isRight():
			o.fail(v, "the advice has led to a wrong history")
			return fate
		default:
			return fate
		}
		v = o.run()
	}
	o.fail(v, "the advice does not end")
	return fate
}

// judge checks the first run, which has no options.
func (o *owner) judge(v verdict) (fate string) {
	said := named(slices.Concat(v.doubts, v.advice))
	if slices.Contains(said, "--time-column video_created") {
		o.fail(v, "the advice would put all likes on one day")
	}
	if v.ending == "backfilled" {
		switch {
		case o.isRight():
			return "right"
		case v.Added == 0:
			return "left out"
		case v.doubts != nil || v.advice != nil:
			return "wrong, with a warning"
		}
		return "wrong, with the option in the plan"
	}
	// The usual reading is right, and no video has too many likes for its total, so nothing speaks against it.
	wasRight := o.table.needs == nil && !slices.ContainsFunc(o.site.videos, func(v oldVideo) bool {
		return 2*v.total() < o.table.likes[v.id]
	})
	if !wasRight || o.table.kind == "single likes" && strings.Contains(o.table.header, "likes_total") { // it may be counts
		return v.ending
	}
	// Such a table may be refused only if snapshots would look the same, which takes a third of its likes taken back.
	var likes, totals int64
	for _, video := range o.site.videos {
		likes += o.table.likes[video.id]
		totals += video.total()
	}
	if !slices.Contains(said, "--cumulative=false") || 3*totals > 2*likes {
		o.fail(v, "a good table is not taken")
	}
	return v.ending + ", though the usual reading is right"
}

// repeat backfills the table again, first as it is, and then in another zone. It returns what has become of that.
func (o *owner) repeat() (fate string) {
	if v := o.run(); v.ending != "backfilled" || v.Added > 0 {
		o.fail(v, "a repetition is not harmless")
	}
	v := o.run("--time-zone", "Europe/Berlin")
	if v.ending != "refused" && v.Added > 0 || !o.isRight() {
		o.fail(v, "the likes are doubled")
	}
	return v.ending
}
