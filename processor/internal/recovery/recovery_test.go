package recovery

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

var tables = map[string]Table{"COUNT": Count, "VIEWER": Viewer}

// outcome is a verdict with the facts that led to it. It stands for all combinations of the facts that were not asked
// for, so a test may rely only on those that were.
type outcome struct {
	Verdict
	facts Facts
}

func (o outcome) asked(f Fact) bool {
	_, known := o.facts[f]
	return known
}

func (o outcome) is(f Fact) bool    { return o.facts[f] }
func (o outcome) isNot(f Fact) bool { return o.asked(f) && !o.is(f) }

// outcomes begins with the given facts, and answers each question both ways.
func outcomes(t *testing.T, table Table, facts Facts) []outcome {
	return slices.DeleteFunc(steps(t, table, facts), func(o outcome) bool { return o.Action == Gather })
}

// steps is like outcomes, but also returns each question, with the facts that were known when it was asked.
func steps(t *testing.T, table Table, facts Facts) (all []outcome) {
	o := outcome{table.Decide(facts), facts}
	if o.Action != Gather {
		return []outcome{o}
	}
	if o.asked(o.Fact) {
		t.Fatalf("gathering does not end: %q is asked for again, given %v", o.Fact, facts)
	}
	for _, answer := range []bool{false, true} {
		more := maps.Clone(facts)
		more[o.Fact] = answer
		all = append(all, steps(t, table, more)...)
	}
	return append(all, o)
}

// given returns all facts of a table, of which only the named ones are true.
func given(table Table, isTrue ...Fact) Facts {
	facts := make(Facts)
	for _, r := range table {
		for _, condition := range r.when {
			f := Fact(strings.TrimPrefix(string(condition), negation))
			facts[f] = slices.Contains(isTrue, f)
		}
	}
	return facts
}

func TestGatheringEndsAndReachesEachRule(t *testing.T) {
	for stage, table := range tables {
		all := outcomes(t, table, Facts{})
		t.Logf("%s: %d outcomes cover all combinations of %d facts", stage, len(all), len(given(table)))
		for i, r := range table {
			without := slices.Concat(table[:i], table[i+1:], Table{{}})
			if !slices.ContainsFunc(all, func(o outcome) bool { return without.Decide(o.facts) != o.Verdict }) {
				t.Errorf("%s: the rule %q never matters", stage, r)
			}
		}
	}
}

// A store may be deleted only if the facts prove that it has nothing of use beyond the changelog.
func TestStoreThatIsAheadIsNeverDeleted(t *testing.T) {
	for stage, table := range tables {
		for _, o := range outcomes(t, table, Facts{}) {
			useless := o.is(Blank) || o.is(HalfRestored) || o.is(Damaged) && o.isNot(OtherLayout)
			replaceable := o.isNot(Irreplaceable) && (o.isNot(OtherChangelog) || o.is(MissedErasure))
			fits := stage == "VIEWER" && o.isNot(Differs) // for COUNT, Differs is a phase that passes
			if o.Action == Restore && !useless && !replaceable && !fits {
				t.Fatalf("%s deletes a store that may be ahead, given %v", stage, o.facts)
			}
		}
	}
}

// Only a whole store of this fleet that is ahead may overwrite the changelog.
func TestRewriteNeedsProof(t *testing.T) {
	for stage, table := range tables {
		for _, o := range outcomes(t, table, Facts{}) {
			if o.Action != Rewrite {
				continue
			}
			needs := map[string]bool{
				"the task leads":          o.isNot(Standby),
				"the store is whole":      o.isNot(Partial),
				"the settings fit":        o.isNot(OtherSettings),
				"the store is ahead":      o.isNot(Complete) || o.isNot(Overtaken),
				"its own topic is lost":   o.isNot(OtherChangelog) || o.isNot(OtherOrigin),
				"Kafka was not put back":  o.isNot(Complete) || o.isNot(SameTopic) || o.isNot(PutBack),
				"later commits come back": o.isNot(LaterFinals) || o.isNot(InputGone),
			}
			if stage == "COUNT" {
				needs["the store has a position"] = o.isNot(Blank)
				needs["the partitions are the same"] = o.isNot(OtherPartitions)
				needs["no newer store has begun"] = o.isNot(Unfinished) || o.isNot(NewerRewrite)
				needs["no other counts are overwritten"] = o.isNot(OtherChangelog) || o.isNot(HasCounts)
			} else {
				needs["the store differs"] = o.is(Differs)
				needs["the topic is this fleet's"] = o.isNot(OtherFleet)
				needs["no other pairs are overwritten"] = o.isNot(OtherChangelog) || o.isNot(Complete)
			}
			for need, proven := range needs {
				if !proven {
					t.Fatalf("%s rewrites the changelog without proof that %s, given %v", stage, need, o.facts)
				}
			}
		}
	}
}

// Gathering a fact also prepares what later steps use, so some facts must come before others.
func TestOrderOfGathering(t *testing.T) {
	gather := func(f Fact) Verdict { return Verdict{Gather, f} }
	for _, tt := range []struct {
		table Table
		given Facts
		first Fact
		then  Verdict
		why   string
	}{
		{Count, Facts{}, OtherLayout, gather(Irreplaceable), "the check needs the store's layout"},
		{Count, Facts{}, Partial, gather(OtherPartitions), "one scan also finds the videos of other partitions"},
		{Count, Facts{}, LaterFinals, gather(InputGone), "it finds the final counts that a replay must reach"},
		{Count, Facts{}, Overtaken, gather(PutBack), "only a store that is ahead may note a loss"},
		{Count, Facts{}, CountedBefore, Verdict{Begin, not(Complete)}, "it sets the first position"},
		{Count, Facts{}, LaterFinals, Verdict{Action: Rewrite}, "it notes which final counts exist"},
		{Viewer, Facts{}, OtherFleet, gather(OtherSettings), "the store's position must replace the changelog's"},
		{Viewer, Facts{}, OtherFleet, gather(InputGone), "it sets the position"},
		{Viewer, Facts{}, Differs, gather(InputGone), "it tells a first start from a loss"},
		{Viewer, Facts{Differs: true}, OtherSettings, gather(InputGone), "it switches to the store's position"},
		{Viewer, Facts{Complete: true}, PutBack, gather(OtherSettings), "a store that is set aside must leave no position"},
		{Viewer, Facts{}, Overtaken, gather(PutBack), "only a store that is ahead may note a loss"},
		{Viewer, Facts{}, TooOld, Verdict{CatchUp, not(Differs)}, "it finds the changelog's first offset"},
		{Viewer, Facts{Standby: false}, InputGone, Verdict{CatchUp, not(Differs)}, "it finds the intents to replay"},
	} {
		reached := false
		for _, o := range steps(t, tt.table, tt.given) {
			reached = reached || o.Verdict == tt.then
			if o.Verdict == tt.then && !o.asked(tt.first) {
				t.Fatalf("%q must be gathered before %q, because %s; given %v", tt.first, tt.then, tt.why, o.facts)
			}
		}
		if !reached {
			t.Errorf("no facts lead to %q", tt.then)
		}
	}
}

func TestStandbyNeverWrites(t *testing.T) {
	writing := []Action{Fence, Rewrite, Begin, Recount, Resume}
	gatheredByWriting := []Fact{PutBack, CountedBefore, LaterFinals, InputGone}
	for stage, table := range tables {
		for _, o := range outcomes(t, table, Facts{Standby: true, CaughtUp: false}) { // a standby has no barrier
			if slices.Contains(writing, o.Action) || slices.ContainsFunc(gatheredByWriting, o.asked) {
				t.Fatalf("a standby of %s writes to Kafka: %q, given %v", stage, o.Action, o.facts)
			}
		}
	}
}

func TestViewerNeverExits(t *testing.T) {
	for _, o := range outcomes(t, Viewer, Facts{}) {
		if !slices.Contains([]Action{CatchUp, Restore, SetAside, Rewrite, Wait}, o.Action) {
			t.Fatalf("the verdict is %q, given %v", o.Action, o.facts)
		}
	}
}

func TestHealthyTakeoverGathersNothingFurther(t *testing.T) {
	costly := []Fact{Irreplaceable, OtherOrigin, OtherPartitions, Partial, PutBack, CountedBefore, LaterFinals}
	for _, tt := range []struct {
		table   Table
		isTrue  []Fact
		unknown []Fact // besides the costly ones
		want    Action
	}{
		{Count, when(Opened), when(OtherFleet, InputGone), CatchUp},
		{Count, when(CaughtUp, Complete), when(OtherFleet, InputGone), Resume},
		{Viewer, when(Complete), nil, CatchUp},
	} {
		facts := given(tt.table, tt.isTrue...)
		for _, f := range slices.Concat(costly, tt.unknown) {
			delete(facts, f)
		}
		if got := tt.table.Decide(facts); got.Action != tt.want {
			t.Errorf("given %q, the verdict is %q, want %q", tt.isTrue, got, tt.want)
		}
	}
}

// The cases follow the order of the rules. Where a later rule would apply too, they have its facts.
func TestRowsOfTheManual(t *testing.T) {
	for _, tt := range []struct {
		table  Table
		isTrue []Fact
		want   Action
		cause  Fact // chooses the message, and how a store is replaced
	}{
		{Count, when(Damaged, OtherLayout, OtherChangelog, Irreplaceable), Wait, Irreplaceable},
		{Count, when(Damaged, OtherLayout, OtherChangelog), SetAside, OtherLayout},
		{Count, when(Damaged, OtherLayout), Restore, OtherLayout},
		{Count, when(Damaged), Restore, Damaged},
		{Count, when(HalfRestored), Restore, HalfRestored},
		{Count, when(MissedErasure), Restore, MissedErasure},
		{Count, when(Opened, Blank), CatchUp, Opened},
		{Count, when(CaughtUp, Unfinished, CountedBefore), Exit, CountedBefore},
		{Count, when(CaughtUp, NoPosition), Begin, not(Complete)},
		{Count, when(CaughtUp, Complete, MayLackEnd, LaterFinals, OtherFleet), Exit, OtherFleet},
		{Count, when(CaughtUp, Complete, MayLackEnd, LaterFinals, InputGone), Exit, InputGone},
		{Count, when(CaughtUp, Complete, MayLackEnd, LaterFinals), Recount, LaterFinals},
		{Count, when(CaughtUp, Complete, MayLackEnd), Resume, CaughtUp},
		{Count, when(Differs, Standby), Compare, Differs},
		{Count, when(Differs), Fence, Differs},
		{Count, when(OtherChangelog, Complete, HasCounts, OtherFleet), Exit, OtherFleet},
		{Count, when(OtherChangelog, Complete, HasCounts, OtherOrigin), SetAside, OtherChangelog},
		{Count, when(OtherChangelog, NoPosition, OtherOrigin), Exit, OtherOrigin},
		{Count, when(Blank, Complete, Overtaken), Restore, Blank},
		{Count, when(Complete, Overtaken, Standby), SetAside, Overtaken},
		{Count, when(Complete, Standby, OtherSettings), Exit, OtherSettings},
		{Count, when(Complete, Standby), Wait, Standby},
		{Count, when(Complete, SameTopic, PutBack), SetAside, PutBack},
		{Count, when(NoPosition, Partial), Exit, NoPosition},
		{Count, when(Complete, Partial), SetAside, Partial},
		{Count, when(NoPosition, OtherSettings), Exit, OtherSettings},
		{Count, when(NoPosition, OtherChangelog, OtherPartitions), Exit, OtherPartitions},
		{Count, when(Unfinished, Overtaken, NewerRewrite), Exit, NewerRewrite},
		{Count, when(NoPosition, LaterFinals, InputGone), Exit, InputGone},
		{Count, when(NoPosition, OtherChangelog, LaterFinals), Rewrite, ""},
		{Count, when(Unfinished, Overtaken), Rewrite, ""},
		{Count, when(Complete, SameTopic, HasCounts), Rewrite, ""},

		{Viewer, when(Differs, OtherChangelog, Complete, OtherFleet), Wait, OtherFleet},
		{Viewer, when(Unfinished, TooOld), Wait, Unfinished},
		{Viewer, when(Complete, InputGone, TooOld), Wait, InputGone},
		{Viewer, when(Complete, TooOld), Restore, TooOld},
		{Viewer, when(Unfinished, Standby), CatchUp, not(Differs)},
		{Viewer, when(Differs, OtherChangelog, Complete, Blank), Restore, Blank},
		{Viewer, when(Differs, OtherChangelog, NoPosition, OtherIntents, OtherOrigin, Blank), Restore, Blank},
		{Viewer, when(Differs, OtherChangelog, Complete, Mirrored), Wait, Mirrored},
		{Viewer, when(Differs, OtherChangelog, Complete), SetAside, OtherChangelog},
		{Viewer, when(Differs, OtherChangelog, NoPosition, OtherOrigin, Partial), SetAside, OtherChangelog},
		{Viewer, when(Differs, OtherChangelog, NoPosition, OtherOrigin), Wait, OtherOrigin},
		{Viewer, when(Differs, NoPosition, Partial), SetAside, NoPosition},
		{Viewer, when(Differs, Complete, Partial), SetAside, Partial},
		{Viewer, when(Differs, Complete, Overtaken, Standby), SetAside, Overtaken},
		{Viewer, when(Differs, Complete, Standby), Wait, Standby},
		{Viewer, when(Differs, Complete, PutBack), SetAside, PutBack},
		{Viewer, when(Differs, NoPosition, OtherSettings), Wait, OtherSettings},
		{Viewer, when(Differs, NoPosition, InputGone), Wait, InputGone},
		{Viewer, when(Differs, NoPosition, OtherChangelog, TooOld), Rewrite, ""},
		{Viewer, when(Differs, Unfinished, Overtaken), Rewrite, ""},
		{Viewer, when(Differs, Complete), Rewrite, ""},
	} {
		if got := tt.table.Decide(given(tt.table, tt.isTrue...)); got != (Verdict{tt.want, tt.cause}) {
			t.Errorf("given %q, the verdict is %q, want %q because %q", tt.isTrue, got, tt.want, tt.cause)
		}
	}
}
