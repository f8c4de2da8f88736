package freshness

import (
	"math"
	"slices"
	"time"

	"distributed-counter/internal/kafka/kclient"
)

const (
	// A tracker keeps points, each of which holds the end offsets at one instant. A point is kept until the
	// tracked reader reaches its offsets, so points pile up while that reader stands still. maxPoints bounds
	// the number of points. Beyond this bound, the tracker drops the point whose neighbors are closest together
	// in time. The oldest point and the few newest points are never dropped.
	maxPoints = 64
	newest    = 8
)

// tracker finds the newest instant up to which a reader has processed its input: the
// reader has reached all ends that the partitions had at that instant.
type tracker struct {
	reached time.Time // that instant; zero until one is found
	points  []point   // the ends that the reader has not reached yet, oldest first
}

type point struct {
	at   time.Time
	ends kclient.Offsets
}

// add records the end offsets that the partitions had at an instant. The argument
// 'done' holds the offsets that the reader has reached.
func (c *tracker) add(at time.Time, ends, done kclient.Offsets) {
	c.points = append(c.points, point{at, ends})
	for len(c.points) > 0 && done.Cover(c.points[0].ends) {
		c.reached, c.points = c.points[0].at, c.points[1:]
	}
	if len(c.points) <= maxPoints {
		return
	}
	least, gap := 0, time.Duration(math.MaxInt64)
	for i := 1; i < maxPoints-newest; i++ {
		if g := c.points[i+1].at.Sub(c.points[i-1].at); g < gap {
			least, gap = i, g
		}
	}
	c.points = slices.Delete(c.points, least, least+1)
}
