package books

import (
	"encoding/binary"
	"fmt"
	"strings"

	"distributed-counter/internal/format/record"
	"distributed-counter/internal/spool"
)

// Account is what the [Books] know about a video.
type Account struct {
	Video string
	Total int64
	Share int64 // the part of the total that belongs to pairs
	Pairs int64
	// Imported is the part of the total that imports of totals or pairs, and corrections, have added.
	Imported int64
	// WasErased is set if the changelog still has the tombstone of an earlier erasure.
	WasErased bool
	// Erased is set if the video was being erased while the books were read. Its numbers then need not agree.
	Erased bool
}

// numbers returns the fields that entries add up to.
func (a *Account) numbers() [4]*int64 { return [...]*int64{&a.Total, &a.Share, &a.Pairs, &a.Imported} }

func (a *Account) add(e record.Effect) {
	a.Total += e.Total()
	a.Share += e.Share
	a.Imported += e.Imported
}

// entry is the first byte of a value in [accounts].
type entry byte

const (
	amounts  entry = iota // the numbers of an account follow, which add to the earlier ones
	atCut                 // a value of the changelog follows, which replaces the earlier one; none for an erasure
	afterCut              // the same, but written after the cut
)

// heldAccounts is how many accounts are added up in memory before they go to the sorter.
const heldAccounts = 1 << 16

// accounts keeps an account for each video, on disk if there are many.
type accounts struct {
	held   map[string]*Account
	sorter spool.Sorter
	value  []byte
	err    error // the first failure of the sorter
}

// of returns an account to which the caller may add amounts, until the next call.
func (b *accounts) of(video string) *Account {
	if a := b.held[video]; a != nil {
		return a
	}
	if len(b.held) >= heldAccounts || b.held == nil {
		b.flush()
	}
	a := new(Account)
	b.held[strings.Clone(video)] = a // the id may be a part of a longer text
	return a
}

func (b *accounts) flush() {
	for video, a := range b.held {
		b.value = append(b.value[:0], byte(amounts))
		for _, n := range a.numbers() {
			b.value = binary.AppendVarint(b.value, *n)
		}
		b.add([]byte(video))
	}
	b.held = make(map[string]*Account)
}

// publish enters a video's value in the changelog.
func (b *accounts) publish(when entry, video, value []byte) error {
	b.value = append(append(b.value[:0], byte(when)), value...)
	b.add(video)
	return b.err
}

func (b *accounts) add(video []byte) {
	if b.err == nil {
		b.err = b.sorter.Add(video, b.value)
	}
}

// each calls see with the whole account of every video.
func (b *accounts) each(see func(Account) error) error {
	if b.flush(); b.err != nil {
		return b.err
	}
	var a Account
	var cut record.Published
	return eachKey(&b.sorter, func(value []byte) error { return a.enter(value, &cut) }, func(video []byte) error {
		a.Video = string(video)
		a.add(record.Effect{Count: cut.Ever, Imported: cut.Imported, Share: cut.Share})
		err := see(a)
		a, cut = Account{}, record.Published{}
		return err
	})
}

// enter takes the next entry of a video. It keeps the newest published counts before the cut in the second argument.
func (a *Account) enter(value []byte, cut *record.Published) (err error) {
	kind, rest := entry(value[0]), value[1:]
	if kind == amounts {
		for _, sum := range a.numbers() {
			n, size := binary.Varint(rest)
			*sum, rest = *sum+n, rest[size:]
		}
		return nil
	}
	var p record.Published
	if len(rest) > 0 {
		if p, err = record.ParsePublished(rest); err != nil {
			return fmt.Errorf("read the sorted records: %w", err)
		}
	}
	if kind == atCut {
		*cut, a.WasErased = p, a.WasErased || len(rest) == 0
		return nil
	}
	// Counts that have shrunk show an erasure whose tombstone is compacted already.
	a.Erased = a.Erased || len(rest) == 0 || p.Ever.Likes < cut.Ever.Likes
	return nil
}

func (b *accounts) close() { b.sorter.Close() }

// eachKey passes the values of a sorter to take, and calls done after the last value of each key. No key may be empty.
func eachKey(s *spool.Sorter, take, done func([]byte) error) error {
	var last []byte
	err := s.Each(func(key, value []byte) error {
		if last != nil && string(key) != string(last) {
			if err := done(last); err != nil {
				return err
			}
		}
		last = append(last[:0], key...)
		return take(value)
	})
	if err != nil || last == nil {
		return err
	}
	return done(last)
}
