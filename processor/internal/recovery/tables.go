package recovery

// These are the facts: about the task, the store, the changelog, and the rest of Kafka.
const (
	Standby Fact = "the task is a standby"

	Damaged         Fact = "the store cannot be read"
	OtherLayout     Fact = "the store has another version's layout"
	HalfRestored    Fact = "the store is half restored, and its restore cannot be resumed"
	Opened          Fact = "the store is open, and has not been checked against the changelog"
	MissedErasure   Fact = "the store may have videos whose tombstones have expired"
	Differs         Fact = "the store differs from the changelog"
	CaughtUp        Fact = "the task has fenced, and the store has the changelog up to the barrier"
	TooOld          Fact = "the store is so old that it may have missed removals"
	Blank           Fact = "the store has no position (COUNT), or no pairs (VIEWER)"
	Partial         Fact = "the store was only partly brought up to date"
	OtherChangelog  Fact = "the store was filled from another topic"
	OtherIntents    Fact = "the store's position is in another topic of intents"
	OtherOrigin     Fact = "the store's topic may still exist, so a setting may be wrong"
	OtherSettings   Fact = "the store's position does not fit this processor's settings"
	OtherPartitions Fact = "the store was filled with another number of partitions"

	NoPosition    Fact = "the changelog has no position"
	Unfinished    Fact = "the changelog ends in an unfinished rewrite"
	Complete      Fact = "the changelog has a position, and no rewrite is unfinished"
	HasCounts     Fact = "the changelog is complete, and its fleet has begun to count"
	OtherFleet    Fact = "the changelog's position does not fit this processor's settings"
	Mirrored      Fact = "the changelog may be a copy of another topic"
	Irreplaceable Fact = "the changelog is unreadable, or lacks counts that the store may have"
	Overtaken     Fact = "the changelog has gone on to the store's position, or beyond"
	NewerRewrite  Fact = "the changelog was being rewritten from a newer store"
	SameTopic     Fact = "the positions of store and changelog name the same topic"
	MayLackEnd    Fact = "the changelog got a new leader after its last position, or was put back"

	PutBack       Fact = "Kafka's folder was put back from a copy"
	CountedBefore Fact = "the topics show counts that a start from 0 would not bring back"
	LaterFinals   Fact = "final counts exist beyond the position"
	InputGone     Fact = "the input that would bring back lost commits is gone"
)

// Count is the table of COUNT. Damaged, HalfRestored, Opened, MissedErasure, CaughtUp and Differs are the phases of
// its restore, so at most one of them is true. After Compare or Fence, none is.
var Count = Table{
	// The task follows the changelog, which shows whether the store fits it.
	{when(OtherLayout, Irreplaceable), Wait},
	{when(OtherChangelog, OtherLayout), SetAside},
	{when(OtherLayout), Restore},
	{when(Damaged), Restore},
	{when(HalfRestored), Restore},
	{when(MissedErasure, Irreplaceable), Wait},
	{when(MissedErasure), Restore},
	{when(Opened), CatchUp},

	// The store fits, but both may lack the last commits.
	{when(CaughtUp, not(Complete), CountedBefore), Exit},
	{when(CaughtUp, not(Complete)), Begin},
	{when(CaughtUp, MayLackEnd, OtherFleet), Exit},
	{when(CaughtUp, MayLackEnd, LaterFinals, InputGone), Exit},
	{when(CaughtUp, MayLackEnd, LaterFinals), Recount},
	{when(CaughtUp), Resume},

	// The store does not fit. All later rules need the changelog's last position.
	{when(Standby, Differs), Compare},
	{when(Differs), Fence},
	{when(OtherChangelog, Complete, OtherFleet), Exit},
	{when(HasCounts, OtherChangelog), SetAside},
	{when(OtherChangelog, OtherOrigin), Exit},
	{when(Blank), Restore},
	{when(Complete, Overtaken), SetAside},

	// The store is ahead, and may be the last copy of the totals.
	{when(Standby, OtherSettings), Exit},
	{when(Standby), Wait},
	{when(Complete, SameTopic, PutBack), SetAside},
	{when(Partial, NoPosition), Exit},
	{when(Partial), SetAside},
	{when(OtherSettings), Exit},
	{when(OtherPartitions), Exit},
	{when(Unfinished, NewerRewrite), Exit}, // a replay would count the newer store's likes twice
	{when(LaterFinals, InputGone), Exit},
	{when(), Rewrite},
}

// Viewer is the table of VIEWER. The active task has fenced already.
var Viewer = Table{
	{when(not(Standby), OtherFleet), Wait},

	// The store fits, but both may lack the last commits.
	{when(not(Differs), not(Standby), Unfinished), Wait},
	{when(not(Differs), not(Standby), InputGone), Wait},
	{when(not(Differs), TooOld), Restore},
	{when(not(Differs)), CatchUp},

	// The store does not fit.
	{when(OtherChangelog, Complete, Blank), Restore},
	{when(OtherChangelog, OtherIntents, Blank), Restore},
	{when(OtherChangelog, Complete, Mirrored), Wait},
	{when(Complete, OtherChangelog), SetAside},
	{when(Partial, OtherChangelog), SetAside},
	{when(OtherChangelog, OtherOrigin), Wait},
	{when(Partial, NoPosition), SetAside},
	{when(Partial), SetAside},
	{when(Complete, Overtaken), SetAside},

	// The store is ahead, and may be the last copy of the pairs.
	{when(Standby), Wait},
	{when(Complete, PutBack), SetAside},
	{when(OtherSettings), Wait},
	{when(InputGone), Wait},
	{when(), Rewrite},
}
