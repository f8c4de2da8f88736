package pipeline

import "time"

// allowance is how many running counts may be sent now. Each second, this number grows by the
// value of the field perSecond, which is also its maximum. If transactions get slower, more allowance
// builds up between them. So each transaction carries more running counts, and the rate stays the same.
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
