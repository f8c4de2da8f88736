package schedule

import (
	"math"
	"time"
)

// allowance is how many running counts may be sent now. It grows by the budget in each second, and holds one second's
// budget at most. If transactions get slower, each carries more running counts, and the rate stays the same.
type allowance struct {
	left float64
	at   time.Time // when left was computed
}

// refill adds the budget of the time that has passed.
func (a *allowance) refill(now time.Time, budget int) {
	a.left = min(a.left+now.Sub(a.at).Seconds()*float64(budget), float64(budget))
	a.at = now
}

// atLeast returns how many running counts may be sent or, if fewer than least, how long it takes until so many may.
func (a *allowance) atLeast(least, budget int) (allowed int, wait time.Duration) {
	if a.left >= float64(least) {
		return int(a.left), 0
	}
	return 0, time.Duration(math.Ceil((float64(least) - a.left) / float64(budget) * float64(time.Second)))
}

func (a *allowance) spend(n int) { a.left -= float64(n) }
