package pipeline

import "time"

// allowance is how many running counts may be sent now. It grows by perSecond
// in each second, but never beyond perSecond. So if transactions get slower, each one
// carries more running counts, and the rate stays the same.
type allowance struct {
	perSecond int
	left      float64
	at        time.Time // when left was computed
}

// now returns how many running counts may be sent now.
func (a *allowance) now() int {
	now := time.Now()
	a.left = min(a.left+now.Sub(a.at).Seconds()*float64(a.perSecond), float64(a.perSecond))
	a.at = now
	return int(a.left)
}

// spend notes that n running counts are sent.
func (a *allowance) spend(n int) { a.left -= float64(n) }
