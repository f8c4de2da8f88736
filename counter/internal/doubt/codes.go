package doubt

// The codes. docs/reference/commands.md says what each means, and what settles it.
const (
	// A file can be read in two ways.
	NoTable        Code = "no_table"
	HeaderOrRow    Code = "header_or_row"
	RepeatedHeader Code = "repeated_header"
	ExtraCells     Code = "extra_cells"
	Backslashes    Code = "backslashes"
	UnknownColumns Code = "unknown_columns"
	UnlikelyColumn Code = "unlikely_column"
	OtherRows      Code = "other_rows"
	UnreadTotals   Code = "unread_totals"
	UnreadViewers  Code = "unread_viewers"
	UnreadCounts   Code = "unread_counts"
	UnreadTimes    Code = "unread_times"
	SumLabel       Code = "sum_label"
	SumRow         Code = "sum_row"
	RepeatedVideo  Code = "repeated_video"
	RepeatedTime   Code = "repeated_time"
	NullID         Code = "null_id"
	QuotedID       Code = "quoted_id"
	DamagedID      Code = "damaged_id"
	MangledID      Code = "mangled_id"
	DecimalMark    Code = "decimal_mark"
	DateOrder      Code = "date_order"
	FutureTime     Code = "future_time"

	// A command may repeat likes, bring erased ones back, or lose some.
	KnownLikes        Code = "known_likes"
	ErasedVideos      Code = "erased_videos"
	ImportedBefore    Code = "imported_before"
	CountedBefore     Code = "counted_before"
	QueuedTotals      Code = "queued_totals"
	PairsInTotals     Code = "pairs_in_totals"
	PairsBeyondTotals Code = "pairs_beyond_totals"
	ForgottenRemovals Code = "forgotten_removals"
	KeptOrRemoved     Code = "kept_or_removed"
	LostPairs         Code = "lost_pairs"
	InexactCopy       Code = "inexact_copy"
	GatewayRefused    Code = "gateway_refused"

	// An older file may be the better one.
	UnmarkedFile Code = "unmarked_file"
	ForeignFile  Code = "foreign_file"
	LargerFile   Code = "larger_file"

	// A backup may lack likes.
	WaitingClicks      Code = "waiting_clicks"
	WaitingLikes       Code = "waiting_likes"
	StuckTransaction   Code = "stuck_transaction"
	DamagedBatch       Code = "damaged_batch"
	UnfinishedImport   Code = "unfinished_import"
	UnfinishedMerge    Code = "unfinished_merge"
	UnfinishedRestore  Code = "unfinished_restore"
	RestoredMeanwhile  Code = "restored_meanwhile"
	ContradictingPairs Code = "contradicting_pairs"
	UnseenPairs        Code = "unseen_pairs"
	UnreadErasures     Code = "unread_erasures"
	SharesDiffer       Code = "shares_differ"
	SavedWarning       Code = "saved_warning"
)
