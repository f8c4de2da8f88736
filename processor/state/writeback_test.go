package state_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// With the small limit, each publication is written at once. With the large
// limit, publications stay in memory until the store is listed or closed.
func TestWriteBack(t *testing.T) {
	race.SkipSlow(t)
	for _, limit := range []int{1, 64 << 20} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			statetest.Run(t, func(testing.TB) statetest.Disk { return statetest.BehindWriteBack(statetest.InMemory(), limit) })
		})
	}
}

// slowStore is a store whose Apply method waits twice for a value on the channel step: once before it writes, and once
// before it returns.
type slowStore struct {
	state.Store
	step chan error
}

func (s slowStore) Apply(b *state.WriteBatch) error {
	if err := <-s.step; err != nil {
		return err
	}
	return errors.Join(s.Store.Apply(b), <-s.step)
}

// publisher publishes random videos, pane by pane. It publishes each pane in two chunks.
type publisher struct {
	random *rand.Rand
	videos map[string]*window.Video
	ids    []string
	chunk  int
}

func newPublisher() *publisher {
	p := &publisher{random: rand.New(rand.NewPCG(1, 2)), videos: make(map[string]*window.Video)}
	for i := range 600 {
		p.ids = append(p.ids, fmt.Sprintf("video %03d, whose id is as long as most", i))
		p.videos[p.ids[i]] = new(window.Video)
	}
	return p
}

func (p *publisher) next() *state.WriteBatch {
	b, pane, half := new(state.WriteBatch), likes.Pane(p.chunk/2), len(p.ids)/2
	for _, id := range p.ids[p.chunk%2*half:][:half] {
		if p.random.IntN(4) == 0 {
			p.videos[id].Add(pane, window.Count{Likes: 1 << p.random.IntN(40)})
			b.Publish(id, p.videos[id], pane)
		}
	}
	p.chunk++
	pos := window.Position{Group: "g", Pane: 1e6, Published: likes.Pane(p.chunk / 2)}
	b.SetHead(state.Head{Position: pos, HasPosition: true, Changelog: int64(p.chunk)})
	return b
}

// content returns everything that a store has, as text.
func (p *publisher) content(t *testing.T, s state.Store) []string {
	t.Helper()
	head, _, err := s.Head()
	all := []string{fmt.Sprint(head.Changelog, head.Position.Published)}
	videos := make([]window.Video, len(p.ids))
	err = errors.Join(err, s.Videos(p.ids, videos))
	for i := range videos {
		if videos[i].Published() {
			all = append(all, fmt.Sprintf("%s %x", p.ids[i], videos[i].Append(nil)))
		}
	}
	for pane := head.Position.Published - likes.LongestWindow - 2; pane <= head.Position.Published; pane += 3 {
		rows := s.Pane(pane, p.ids[int(head.Changelog)*37%len(p.ids)])
		for rows.Next() {
			all = append(all, fmt.Sprintf("%d %s %v %d", pane, rows.Row().ID, rows.Row().Count, rows.Row().Total))
		}
		err = errors.Join(err, rows.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func openDisk(t *testing.T) state.Store {
	t.Helper()
	s, err := new(state.Disk).Open()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Before, during and after a write, a writeBack returns the same content as a plain
// store. At any time, the disk holds all batches up to some point and none after that point, so a crash would be safe.
func TestWriteBackHidesItsWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plain, disk := openDisk(t), slowStore{openDisk(t), make(chan error)}
		s, err := state.NewWriteBack(disk, 70<<10, new(sync.Mutex))
		if err != nil {
			t.Fatal(err)
		}
		p := newPublisher()
		history, steps := [][]string{p.content(t, plain)}, 0
		for range 60 {
			b := p.next()
			if err := errors.Join(plain.Apply(b), s.Apply(b)); err != nil {
				t.Fatal(err)
			}
			b.Reset() // neither store may have kept the batch's memory
			history = append(history, p.content(t, plain))
			synctest.Wait()
			select {
			case disk.step <- nil:
				steps++
			default:
			}
			synctest.Wait()
			if !slices.Equal(p.content(t, s), history[p.chunk]) {
				t.Fatalf("the content is wrong after %d batches and %d values sent on disk.step", p.chunk, steps)
			}
			if head, _, _ := disk.Head(); !slices.Equal(p.content(t, disk), history[head.Changelog]) {
				t.Fatalf("the disk has the head of batch %d, but different content", head.Changelog)
			}
		}
		if steps < 4 || steps > 40 {
			t.Errorf("the disk took %d steps (two per write), want 4 to 40, so that writes combine batches", steps)
		}
		close(disk.step)
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}

// After a write has failed, the store still has every batch that it accepted, and accepts no more.
func TestWriteBackReportsAFailedWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plain, disk := openDisk(t), slowStore{openDisk(t), make(chan error)}
		s, err := state.NewWriteBack(disk, 1, new(sync.Mutex))
		if err != nil {
			t.Fatal(err)
		}
		p := newPublisher()
		b := p.next()
		if err := errors.Join(plain.Apply(b), s.Apply(b)); err != nil {
			t.Fatal(err)
		}
		disk.step <- state.ErrNoSpace
		synctest.Wait()
		if err := s.Apply(p.next()); !errors.Is(err, state.ErrNoSpace) {
			t.Errorf("apply: %v, want %v", err, state.ErrNoSpace)
		}
		if !slices.Equal(p.content(t, s), p.content(t, plain)) {
			t.Error("after the failed write, the store does not hold exactly the one batch that it accepted")
		}
		if err := s.Close(); !errors.Is(err, state.ErrNoSpace) {
			t.Errorf("close: %v, want %v", err, state.ErrNoSpace)
		}
	})
}

// A store that is closed because its disk is nearly full must not use up the remaining space. So after Discard, Close
// does not write the recent publications.
func TestDiscardLeavesTheDiskAsItIs(t *testing.T) {
	disk := statetest.BehindWriteBack(statetest.InMemory(), 64<<20)
	p := newPublisher()
	for _, discard := range []bool{false, true, false} {
		s, err := disk.Open()
		if err != nil {
			t.Fatal(err)
		}
		if head, _, _ := s.Head(); head.Changelog != int64(min(p.chunk, 1)) {
			t.Errorf("%d batches applied: the head is at batch %d, want only batch 1 kept", p.chunk, head.Changelog)
		}
		if err = s.Apply(p.next()); discard {
			s.Discard()
		}
		if err := errors.Join(err, s.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

// A publication that is applied again, as after a commit whose outcome was unknown, replaces its rows.
func TestWriteBackReplacesARepeatedBlock(t *testing.T) {
	plain := openDisk(t)
	buffered, err := state.NewWriteBack(openDisk(t), 64<<20, new(sync.Mutex))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []state.Store{plain, buffered, buffered} {
		if err := s.Apply(newPublisher().next()); err != nil {
			t.Fatal(err)
		}
	}
	ids := func(s state.Store) (all []string) {
		rows := s.Pane(0, "")
		for rows.Next() {
			all = append(all, string(rows.Row().ID))
		}
		if err := rows.Close(); err != nil {
			t.Fatal(err)
		}
		return all
	}
	if got, want := ids(buffered), ids(plain); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %d rows, want %d", len(got), len(want))
	}
}
