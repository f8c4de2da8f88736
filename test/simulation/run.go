package simulation

import (
	"context"
	"sync"
	"time"
)

// runChaos runs a random world in five phases. Likes arrive in all phases but the last.
//
//   - Faults strike.
//   - The faults end, and the world waits until every task works again.
//   - An administrator interferes, or something holds up counting.
//   - The world is calm: nothing goes wrong, and windows must close in time.
//   - The likes stop, and the world waits until the longest window has closed.
func (w *world) runChaos() []string {
	defer w.close()
	if w.plan.gateways > 0 {
		w.addGateway(newGatewayFolder())
		w.startGateways(w.plan.gateways - 1)
	}
	w.startViewers(w.plan.viewers, true)
	for _, h := range w.hosts[:max(2, len(w.hosts)-1)] {
		h.start()
	}
	time.Sleep(5*time.Second + w.plan.farStart())
	w.prepareChores()
	w.prepareErasure()
	w.limitBatches(w.plan.batchBytes)
	ctx, stop := context.WithCancel(context.Background())
	var liking sync.WaitGroup
	liking.Go(func() {
		w.crowd.like(ctx, w.rand("crowd", 0), likePattern{every: w.plan.likeEvery, burst: w.plan.burst, odd: true})
	})
	liking.Go(func() { w.crowd.intend(ctx, w.rand("likers", 0)) })
	var others sync.WaitGroup
	others.Go(func() { w.injectGatewayFaults(w.plan.chaos) })
	others.Go(w.moveLeaders)
	others.Go(w.cutLinks)
	others.Go(w.sendHostileBatches)
	others.Go(w.cleanUnderFaults)
	others.Go(w.fillDisk)
	others.Go(w.floodLikes)
	others.Go(w.tryChores)
	others.Go(w.makeLargeCommits)
	others.Go(w.readBooksUnderFaults)
	w.injectFaults(w.plan.chaos)
	others.Wait()
	w.heal()
	w.readBooksInACommit()
	w.judgeBooksSoFar()
	w.limitBatches(1 << 20)
	for _, name := range w.plan.interferences {
		w.interfere(name)
	}
	for i, how := range w.plan.pairLosses {
		w.losePairs(how, w.rand("loss of pairs", i))
	}
	for i, name := range w.plan.chores {
		w.chore(name, w.rand("chore", i))
	}
	for _, name := range w.plan.holdUps {
		// Wait until the backlog from the faults is gone. It would look like a second hold-up.
		time.Sleep(w.plan.farRestore())
		w.holdUp(name)
	}
	time.Sleep(w.plan.farRestore())            // the last tasks move to processors that have too few
	time.Sleep(w.plan.slack() + 2*time.Second) // meanwhile, the overdue windows are published
	if len(w.plan.interferences)+len(w.plan.pairLosses)+len(w.plan.chores) > 0 && w.plan.standbys > 0 {
		time.Sleep(10 * time.Second) // partitions move to standbys that have caught up again
	}
	w.calm = time.Now()
	w.calmSince.Store(&w.calm)
	w.note("calm")
	time.Sleep(max(10*time.Second, 3*w.plan.pane))
	stop()
	liking.Wait()
	w.crowd.busy.Wait()
	w.waitForWindows()
	w.readLastBooks()
	return w.stopAndJudge()
}

// verdict waits until all windows are final, stops the processors, and returns the
// violations.
func (w *world) verdict() []string {
	w.waitForWindows()
	return w.stopAndJudge()
}

func (w *world) stopAndJudge() []string {
	w.readAllPairs()
	w.checkTrimmed()
	w.calmSince.Store(nil)
	w.stopProcessors()
	if w.plan.cleanEvery > 0 {
		w.clean(true) // the new gateway and the new processor come a week later
	}
	w.compareGateways()
	w.compareStores()
	return w.judge()
}

// waitForWindows waits until the longest window of the last like is final.
func (w *world) waitForWindows() {
	longest := 10 * w.plan.pane
	end := w.brokerNow().Truncate(longest).Add(longest)
	time.Sleep(end.Sub(w.brokerNow()) + w.plan.grace + w.plan.idle + 4*time.Second + w.plan.farRestore())
}

// stopProcessors stops all processors, and gives the observer time to read their last records.
func (w *world) stopProcessors() {
	for _, h := range w.hosts {
		h.stop()
	}
	time.Sleep(5 * time.Second)
}
