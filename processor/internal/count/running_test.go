package count

import (
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

func TestRunningCountsWaitForBusySenders(t *testing.T) {
	const interval = 100 * time.Millisecond
	at := func(ms int) time.Time { return time.UnixMilli(1_800_000_000_000 + int64(ms)) }
	type batch struct {
		from  int
		likes bool
		ms    int
	}
	for _, tc := range []struct {
		name      string
		batches   []batch
		now, wait int
	}{
		{"nobody sent likes in the previous interval", []batch{{0, true, 5}, {1, true, 205}}, 205, 0},
		{"a sender of the previous interval has not sent yet",
			[]batch{{0, true, 5}, {1, true, 7}, {0, true, 105}}, 105, 45},
		{"all senders have sent", []batch{{0, true, 5}, {1, true, 7}, {0, true, 105}, {1, true, 108}}, 108, 0},
		{"the last sender's batch has no likes", []batch{{0, true, 5}, {1, true, 7}, {0, true, 105}, {1, false, 108}}, 108, 0},
		{"a sender whose last batch had no likes is not waited for",
			[]batch{{1, false, 7}, {0, true, 105}}, 105, 0},
		{"half of the interval is over", []batch{{1, true, 7}, {0, true, 160}}, 160, 0},
	} {
		b := make(busySenders)
		for _, x := range tc.batches {
			b.folded(x.from, x.likes, at(x.ms))
		}
		if got, want := b.wait(at(tc.now), interval), time.Duration(tc.wait)*time.Millisecond; got != want {
			t.Errorf("%s: wait %v, want %v", tc.name, got, want)
		}
	}
}

// perByte is the time to send a byte at 100 MB a second.
const perByte = 10 * time.Nanosecond

// The size of a turn settles at what can be made and sent in turnTime.
func TestTurnSize(t *testing.T) {
	for _, tt := range []struct {
		name string
		own  func(bytes int) time.Duration
		want int
	}{
		{"the task is quick", func(int) time.Duration { return 0 }, 5_000_000},
		{"the task takes a quarter of the sending's time",
			func(bytes int) time.Duration { return time.Duration(bytes) * perByte / 4 }, 4_000_000},
		{"the task always takes a second", func(int) time.Duration { return time.Second }, 2_500_000},
	} {
		var s turnSize
		for range 10 {
			s.done(s.limit(), time.Duration(s.limit())*perByte, tt.own(s.limit()), 0)
		}
		if got := s.limit(); got != tt.want {
			t.Errorf("%s: turns have %d bytes, want %d", tt.name, got, tt.want)
		}
	}
}

// Slow replicas add 30 ms to each transaction, and a slow disk adds a second. Smaller turns would not help.
func TestTurnsDoNotVanish(t *testing.T) {
	var s turnSize
	for range 100 {
		s.done(s.limit(), 30*time.Millisecond+time.Duration(s.limit())*perByte, time.Second, 0)
	}
	if got := s.limit(); got < smallTurn/2 {
		t.Errorf("turns have %d bytes, want at least %d", got, smallTurn/2)
	}
}

func TestBudgetIsCappedOnlyInABacklog(t *testing.T) {
	for _, tt := range []struct {
		behind             time.Duration
		live, capped, want int
	}{
		{0, 20_000, 5000, 20_000},
		{time.Hour, 20_000, 5000, 5000},
		{time.Hour, 20_000, 0, 20_000},
		{time.Hour, 100, 5000, 100},
	} {
		env := &task.Env{Clock: &commit.Clock{}}
		env.Pane = time.Second
		s := &stage{Options: Options{LiveBudget: tt.live, BacklogBudget: tt.capped}}
		c := countRun{
			countTask: &countTask{Task: &task.Task{Env: env}, stage: s},
			counter:   window.NewCounter(window.Position{Published: likes.Pane(time.Now().Add(-tt.behind).Unix())}),
		}
		if got := c.budget(); got != tt.want {
			t.Errorf("%+v: the budget is %d", tt, got)
		}
	}
}
