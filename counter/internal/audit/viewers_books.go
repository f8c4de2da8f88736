package audit

import (
	"encoding/binary"
	"fmt"
	"strings"

	"distributed-counter/internal/record"
	"distributed-counter/internal/spool"
)

// votes are likes and unlikes.
type votes struct{ Likes, Unlikes int64 }

// add adds n likes or, if n is negative, −n unlikes.
func (v *votes) add(n int64) {
	v.Likes += max(n, 0)
	v.Unlikes -= min(n, 0)
}

func (v votes) net() int64 { return v.Likes - v.Unlikes }

// account is what the audit of pairs knows about a video.
type account struct {
	Pairs   int64
	Counted votes // published or open, at the cut of the totals
	// Sums and Anonymous are those of the counted likes that the ingestion topic still has, from VIEWER and from
	// others. Unsure are anonymous ones that may have been a repeat, or erased.
	Sums, Anonymous, Unsure votes
	// Ahead is the net of the sums that lie between the two cuts: in the pairs, but not yet in the total.
	Ahead int64

	imported int64
	changed  bool // erased or imported after the cut
}

// numbers returns the fields that entries add up to.
func (a *account) numbers() [10]*int64 {
	return [...]*int64{
		&a.Pairs, &a.Counted.Likes, &a.Counted.Unlikes, &a.Sums.Likes, &a.Sums.Unlikes,
		&a.Anonymous.Likes, &a.Anonymous.Unlikes, &a.Unsure.Likes, &a.Unsure.Unlikes, &a.Ahead,
	}
}

func (a *account) isEmpty() bool { return *a == account{changed: a.changed} }

// difference returns by how much the total exceeds the pairs and the anonymous likes.
func (a *account) difference() int64 {
	return a.Counted.net() + a.imported + a.Ahead - a.Anonymous.net() - a.Pairs
}

// explained returns the bounds of a difference that needs no fault. If partial is set, the total may have likes whose
// records were not seen.
func (a *account) explained(partial, pairsImported bool) (least, most int64) {
	least, most = min(a.imported, 0)-a.Unsure.Likes, max(a.imported, 0)+a.Unsure.Unlikes
	if partial { // each of them may have been anonymous
		most += max(a.Counted.Likes-a.Sums.Likes-a.Anonymous.Likes+a.Unsure.Likes, 0)
		least -= max(a.Counted.Unlikes-a.Sums.Unlikes-a.Anonymous.Unlikes+a.Unsure.Unlikes, 0)
	}
	if pairsImported { // with --keep-totals, pairs may stand for likes that came anonymously
		least -= a.Anonymous.Likes
	}
	return least, most
}

// entry is the first byte of a value in [books].
type entry byte

const (
	amounts  entry = iota // the numbers of an account follow, which add to the earlier ones
	atCut                 // a value of the changelog follows, which replaces the earlier one; none for an erasure
	afterCut              // the same, but written after the cut
)

// heldAccounts is how many accounts are added up in memory before they go to the sorter.
const heldAccounts = 1 << 16

// books keeps an account for each video, on disk if there are many.
type books struct {
	held   map[string]*account
	sorter spool.Sorter
	value  []byte
	err    error // the first failure of the sorter
}

// of returns an account to which the caller may add amounts, until the next call.
func (b *books) of(video string) *account {
	if a := b.held[video]; a != nil {
		return a
	}
	if len(b.held) >= heldAccounts || b.held == nil {
		b.flush()
	}
	a := new(account)
	b.held[strings.Clone(video)] = a // the id may be a part of a longer text
	return a
}

func (b *books) flush() {
	for video, a := range b.held {
		b.value = append(b.value[:0], byte(amounts))
		for _, n := range a.numbers() {
			b.value = binary.AppendVarint(b.value, *n)
		}
		b.add([]byte(video))
	}
	b.held = make(map[string]*account)
}

// publish enters a video's value in the changelog.
func (b *books) publish(when entry, video, value []byte) error {
	b.value = append(append(b.value[:0], byte(when)), value...)
	b.add(video)
	return b.err
}

func (b *books) add(video []byte) {
	if b.err == nil {
		b.err = b.sorter.Add(video, b.value)
	}
}

// each calls see with the whole account of every video.
func (b *books) each(see func(video string, a *account) error) error {
	if b.flush(); b.err != nil {
		return b.err
	}
	var a account
	var cut record.Published
	return eachKey(&b.sorter, func(value []byte) error { return a.enter(value, &cut) }, func(video []byte) error {
		a.Counted.Likes += int64(cut.Ever.Likes)
		a.Counted.Unlikes += int64(cut.Ever.Unlikes)
		a.imported = cut.Imported
		err := see(string(video), &a)
		a, cut = account{}, record.Published{}
		return err
	})
}

// enter takes the next entry of a video. It keeps the newest published counts before the cut in the second argument.
func (a *account) enter(value []byte, cut *record.Published) (err error) {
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
		*cut = p
		return nil
	}
	// Counts that have shrunk show an erasure whose tombstone is compacted already.
	a.changed = a.changed || len(rest) == 0 || p.Imported != cut.Imported || p.Ever.Likes < cut.Ever.Likes
	return nil
}

func (b *books) close() { b.sorter.Close() }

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
