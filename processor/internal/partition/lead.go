package partition

import (
	"cmp"
	"context"
	"time"

	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// partitionRun is a PARTITION task that reads likes. The combiner decides what is summed, and partitionRun does its
// I/O. This file has the loop, input.go feeds the combiner, and commit.go empties it.
type partitionRun struct {
	*partitionTask
	producer *commit.Producer
	combiner *window.Combiner

	in     input
	dead   deadLetters
	traced task.TracedLikes

	txn     underWay
	written written
	turn    turn
	chores  chores
	hold    hold
}

// read sums likes from the combiner's position on, until the task ends or fails.
func (r *partitionRun) read(ctx context.Context) error {
	r.subscribe()
	defer r.in.sub.Close()
	timer := time.NewTimer(0) // fires when a commit that is due may begin
	defer timer.Stop()
	for {
		r.followViewer()
		wait, err := r.commitIfDue(ctx)
		if err != nil {
			return err
		}
		if wait > 0 {
			timer.Reset(wait)
		}
		ready := r.in.sub.Ready
		if r.full() {
			ready = nil // add nothing until the transaction under way is done
		}
		select {
		case <-ctx.Done():
			return r.stop(ctx)
		case <-ready:
			if err := r.fetch(); err != nil {
				return cmp.Or(r.finish(ctx), err)
			}
		case err := <-r.txn.done:
			if err := r.finishTxn(ctx, err); err != nil {
				return err
			}
		case end := <-r.EndOffsets:
			r.learnEnd(end)
		case l, clicked := <-r.hold.looks:
			r.seeViewer(l, clicked)
		case <-timer.C:
		case <-r.Kafka.LikesReader.Done:
			return r.finish(ctx)
		}
	}
}

// turn says when the task may commit again.
type turn struct {
	readAt   time.Time // when the last transaction began that had read records; a watermark must not delay a like
	restEnds time.Time // when the rest after the last transaction ends
}

// commitIfDue begins a transaction if one is due, and its time has come. Otherwise it returns how long one that is
// due has to wait.
func (r *partitionRun) commitIfDue(ctx context.Context) (wait time.Duration, err error) {
	if r.txn.done != nil || !r.due() {
		return 0, nil
	}
	if wait := r.untilCommit(); wait > 0 && !r.full() {
		return wait, nil
	}
	if err := r.CheckHold(); err != nil {
		return 0, err
	}
	r.commit(ctx)
	return 0, nil
}

func (r *partitionRun) pace() pace.Pace {
	pos := r.combiner.Position()
	return r.Pacer.Choose(time.Now(), r.Env.CommitInterval, pos.Known && r.InBacklog(time.UnixMilli(pos.Watermark)))
}

// untilCommit returns how long a commit that is due has to wait.
func (r *partitionRun) untilCommit() time.Duration {
	return max(time.Until(commit.NextBeat(r.turn.readAt, r.pace().Interval)), time.Until(r.turn.restEnds))
}

// due reports whether the task has to commit. Without likes, that is once a pane.
func (r *partitionRun) due() bool {
	return r.combiner.Due() || len(r.dead.letters) > 0 || r.combiner.Dirty() && !r.lastCommitStands()
}

// full reports whether the task must commit before it adds more records. It is called for each record.
func (r *partitionRun) full() bool {
	return r.combiner.Full() || r.dead.bytes > 0 && r.dead.bytes >= min(maxDeadBytes, r.Size.Bytes())
}
