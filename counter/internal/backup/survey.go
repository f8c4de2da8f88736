package backup

import (
	"cmp"
	"context"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
)

// A Survey compares the pairs of a backup with a fleet that is to get only those.
type Survey struct {
	// Lacking counts the pairs for which the fleet has neither a pair nor a viewer's like. Their likes are either among
	// the other likes, or gone.
	Lacking int64
	// Example is the first video with such pairs, and its total before and after they have added their likes.
	Example   repair.Change
	Unmatched imports.Unmatched
	// TooFew is set if the fleet's pairs would look lost even if all of the backup's were new to it.
	TooFew bool

	last parcels.JournalEntry
	lost bool // pairs look lost, so the viewers' shares still have their likes
}

// LikesRemoved reports whether the totals have lost the likes of the missing pairs, and whether that is certain. Each
// pair must then bring its like, or it would take an anonymous one.
func (s *Survey) LikesRemoved() (removed, certain bool) {
	switch {
	case s.lost:
		return false, true
	case s.last.Restoring():
		return s.last.State == parcels.Adding, true
	case s.Lacking == 0:
		return false, true
	case s.last.Current:
		return s.last.State == parcels.Removed, true
	}
	return false, false
}

// Survey reads all totals and pairs of a fleet. It changes nothing.
func (f *File) Survey(ctx context.Context, c *cluster.Cluster) (*Survey, error) {
	find := viewers.Need
	if f.Pairs == 0 {
		find = viewers.Find
	}
	t, err := find(ctx, c)
	if t == nil {
		return new(Survey), err
	}
	b, err := c.ReadBooks(ctx, books.Options{Pairs: t.PairsTopic()})
	if err != nil {
		return nil, err
	}
	defer b.Close()
	if err := b.Contradiction(); err != nil {
		return nil, err
	}
	balance, err := b.Balance()
	if err != nil {
		return nil, err
	}
	s := &Survey{lost: balance.Lost()}
	balance.Unpaired -= f.Pairs
	s.TooFew = balance.Lost()
	if s.last, err = parcels.ReadJournal(ctx, c); err != nil {
		return nil, err
	}
	return s, f.compare(ctx, b, s)
}

// compare enters each video that has pairs in the file.
func (f *File) compare(ctx context.Context, b *books.Books, s *Survey) error {
	var saved pairfile.Tally
	defer saved.Close()
	if err := f.eachPair(func(r pairs.Row) error { return cmp.Or(saved.Add(r.Video), ctx.Err()) }); err != nil {
		return err
	}
	return b.Join(saved.Each, func(a books.Account, paired int64) error {
		s.add(a, paired)
		return nil
	})
}

// add enters a video, with its pairs in the backup.
func (s *Survey) add(a books.Account, paired int64) {
	s.Unmatched.Add(a, paired)
	n := paired - max(a.Pairs, a.Share)
	if n <= 0 || a.WasErased {
		return
	}
	if s.Lacking == 0 {
		s.Example = repair.Change{Video: a.Video, From: a.Total, To: a.Total + n}
	}
	s.Lacking += n
}
