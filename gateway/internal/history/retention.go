package history

import (
	"math"
	"slices"

	"distributed-counter/internal/kv"
)

// retention decides which windows give way when a history grows. It does no I/O.
type retention interface {
	// levelToDrop returns the level that must give way next, if any must.
	levelToDrop(*usage) (level int, over bool)
	// daysRatio returns how much of their space the days take.
	daysRatio(*usage) float64
	// sourceCounts returns how many of the counts that days are summed from are worth reading.
	sourceCounts(perDay int64) int64
	// mostHalved returns the size of the largest period that may be halved, which loads all its rows.
	mostHalved() int
	// keepsSiteHours reports whether the hours of the [Site] stay when those of the videos are dropped.
	keepsSiteHours() bool
	// remedy says how to get more space.
	remedy() string
}

func retentionOf(bound int, c kv.Capacity) retention {
	if c.KeepsDays {
		return allDays{bound: bound, shorter: max(bound, int(c.DiskBytes/diskShare))}
	}
	return bounded{bound}
}

const (
	leastShare = 20 // in [bounded], the levels below days may always keep 1/20 of the bound
	diskShare  = 16 // in [allDays], they may take 1/16 of the disk
	// mostPeriods bounds the periods of each level once a history with [allDays] has outgrown its bound. Every save
	// writes the list of all periods, so a large disk must not let that list grow without end. The number allows five
	// days of minutes, and eleven months of hours.
	mostPeriods = 256
)

// shares weighs the levels against each other, in percent of a bound.
var shares = [levels]int{40, 8, 12, 20, 20}

// bytesPerCount is the space that one final count takes if its video gets likes in
// most windows. A count of a rarely liked video takes more space. If the history
// has no space for all counts that were read, it drops the oldest.
const bytesPerCount = 16

// bounded is a retention in which all levels count toward one bound. The shorter windows give way first, down to a
// twentieth of the bound, so that the present is still recorded. Only then are days dropped.
type bounded struct{ bound int }

func (b bounded) levelToDrop(u *usage) (level int, over bool) {
	level = days
	if u.sizeBelow(days) > b.bound/leastShare {
		level = u.fullestBelow(days)
	}
	return level, u.sizeBelow(levels) > b.bound
}

func (b bounded) daysRatio(u *usage) float64 {
	return float64(u.sizes[days]) / float64(max(b.bound-b.bound/leastShare, 1))
}

func (b bounded) sourceCounts(perDay int64) int64 { return int64(b.bound) / bytesPerCount * perDay }
func (bounded) mostHalved() int                   { return math.MaxInt }
func (bounded) keepsSiteHours() bool              { return false }
func (bounded) remedy() string                    { return "raise COUNTER_GATEWAY_HISTORY_MIB" }

// allDays is a retention that never drops a day, because the folder has their only copy. The other levels share the
// space 'shorter', which is a sixteenth of the disk, or the bound if that is more. Among them, hours are dropped last,
// since days in zones other than UTC are summed from hours.
type allDays struct{ bound, shorter int }

func (a allDays) levelToDrop(u *usage) (level int, over bool) {
	// The levels below hours keep this much space, so that the present is still recorded in detail. Once they are down
	// to it, the hours give way.
	keptFromHours := max(a.bound/100*(100-shares[hours]-shares[days]), a.shorter/10)
	switch size := u.sizeBelow(days); {
	case size > a.shorter && u.sizeBelow(hours) <= keptFromHours:
		return hours, true
	case size > a.shorter:
		return u.fullestBelow(hours), true
	case size > a.bound:
		level = slices.IndexFunc(u.counts[:days], func(periods int) bool { return periods > mostPeriods })
		return level, level >= 0
	}
	return 0, false
}

func (allDays) daysRatio(*usage) float64 { return 0 }
func (allDays) sourceCounts(int64) int64 { return math.MaxInt64 }
func (allDays) mostHalved() int          { return 64 << 20 }
func (allDays) keepsSiteHours() bool     { return true }
func (allDays) remedy() string           { return "move COUNTER_GATEWAY_DIR to a larger disk" }

// usage is the space that the levels take.
type usage struct {
	sizes  [levels]int // estimated bytes of the rows, including those on disk
	counts [levels]int // periods that have a size
}

// sizeBelow returns the size of all levels before the given one.
func (u *usage) sizeBelow(end int) (size int) {
	for _, s := range u.sizes[:end] {
		size += s
	}
	return size
}

// fullestBelow returns the level that exceeds its share most, among those before the given one.
func (u *usage) fullestBelow(end int) (fullest int) {
	for level, size := range u.sizes[:end] {
		if int64(size)*int64(shares[fullest]) > int64(u.sizes[fullest])*int64(shares[level]) {
			fullest = level
		}
	}
	return fullest
}
