package state

// Gate guards one opening of a store that is no [Store]. The zero Gate lets every write pass.
type Gate struct {
	guard *Guard
	times int // see guardedStore.times
}

// Gate returns the gate for a store that is about to be opened. The guard may be nil.
func (g *Guard) Gate() Gate {
	if g == nil {
		return Gate{}
	}
	return Gate{g, g.timesFull()}
}

// Write calls write if there is space, and tells the guard if space was lacking after all. Without space, it returns
// the error of [Guard.Err].
func (g Gate) Write(write func() error) error {
	if g.guard == nil {
		return write()
	}
	if err := g.guard.Err(); err != nil {
		return err
	}
	return g.guard.note(write(), g.times)
}
