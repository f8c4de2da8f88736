// Package backup writes all likes of a fleet to one file, and adds such a file to another fleet.
//
// The file holds the pairs, and the other likes of each video. The viewers' shares are not in it, since they follow
// from the pairs. So the two parts need no common instant, and a restored total always agrees with its pairs.
//
// Each line has fields with tabs between them. Pairs and totals come in any order.
//
//	counter-backup  1  {"as_of":"…","fleet":["…"]}
//	pair            viewer  video  time in Unix milliseconds, or 0
//	other           video   number of other likes
//	end             the SHA-256 of all earlier lines, in hex
package backup

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"math/big"
	"time"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/eraser"
	"distributed-counter/counter/internal/merge"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/terminal"
	"distributed-counter/processor/window"
)

const magic, version = "counter-backup", 1

// Header is what a file says of itself.
type Header struct {
	AsOf  time.Time           `json:"as_of"` // it has the likes from before then
	Fleet []parcels.FleetName `json:"fleet"`
}

// Summary describes a file.
type Summary struct {
	Header
	Pairs    int64        `json:"pairs"`
	Videos   int64        `json:"videos"` // that have other likes
	Other    *big.Int     `json:"other_likes"`
	Checksum string       `json:"checksum"`
	Warnings []string     `json:"warnings,omitempty"` // why the file is doubtful
	Doubts   []doubt.Code `json:"doubts,omitempty"`   // the codes of the warnings
	File     string       `json:"file,omitempty"`     // where it was saved
	Spared   []string     `json:"spared,omitempty"`   // the older backups that [Summary.Prune] did not dare to delete

	digest  [32]byte
	erasing map[string]bool // the videos that are left out, since they wait for the eraser
}

func (s *Summary) addOther(n int64) {
	s.Videos++
	s.Other.Add(s.Other, big.NewInt(n))
}

func (s *Summary) setDigest(h hash.Hash) { s.Checksum = fmt.Sprintf("sha256:%x", h.Sum(s.digest[:0])) }

func (s *Summary) warn(why error) {
	s.Warnings = append(s.Warnings, why.Error())
	s.Doubts = doubt.Add(s.Doubts, doubt.In(why)...)
	if _, stuck := errors.AsType[*books.StuckError](why); stuck { // it may be why likes or clicks wait
		s.Doubts = doubt.Add(s.Doubts, doubt.StuckTransaction)
	}
}

func (s *Summary) warnf(code doubt.Code, format string, args ...any) {
	s.warn(code.Errorf(format, args...))
}

// Write writes a backup while counting goes on. It changes nothing in Kafka, and works without processors.
func Write(ctx context.Context, c *cluster.Cluster, to io.Writer) (_ *Summary, err error) {
	s := &Summary{AsOf: time.Now().UTC().Truncate(time.Second), Other: new(big.Int)}
	if s.Fleet, err = parcels.FleetNames(ctx, c); err != nil {
		return nil, err
	}
	t, err := viewers.Find(ctx, c)
	if err != nil {
		return nil, err
	}
	s.findErasing(ctx, c)
	before, err := s.await(ctx, c, t)
	if err != nil {
		return nil, err
	}
	h := sha256.New()
	w := bufio.NewWriterSize(io.MultiWriter(to, h), 256<<10)
	header, _ := json.Marshal(s.Header) // no field can fail
	fmt.Fprintf(w, "%s\t%d\t%s\n", magic, version, header)
	var unread error // why the books may lack something
	b, err := c.ReadBooks(ctx, books.Options{
		Pairs: t.PairsTopic(),
		OnPair: func(p record.ViewerRow) error {
			if s.erasing[p.Video] {
				return nil
			}
			s.Pairs++
			c.Progress("wrote", s.Pairs, 0, "likes")
			return linef(w, "pair\t%s\t%s\t%d\n", p.Viewer, p.Video, p.At)
		},
		DespiteStuck: func(err error) {
			unread = cmp.Or(unread, fmt.Errorf("the newest likes may be missing: %w", err))
		},
		DespiteDamage: func(err error) {
			unread = doubt.DamagedBatch.Errorf("totals or viewers' likes may be missing, since %v", err)
		},
	})
	if err != nil {
		return nil, err
	}
	defer b.Close()
	after, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	for _, half := range merge.Between(before, after, c.Place) {
		s.warnf(doubt.UnfinishedMerge, "%v", half)
	}
	if last := parcels.LastEntry(after); last.Restoring() {
		s.warnf(doubt.UnfinishedRestore, "%s: %s", parcels.RestoreUnfinished, parcels.RestoreRemedy)
	} else if last.ID() != parcels.LastEntry(before).ID() {
		s.warnf(doubt.RestoredMeanwhile, "a restore or a forced repair has run meanwhile, so viewers' likes may be missing: "+
			"try again")
	}
	if err := s.writeOthers(ctx, c, t, b, unread, w); err != nil {
		return nil, err
	}
	s.setDigest(h)
	_, err = fmt.Fprintf(to, "end\t%x\n", s.digest)
	return s, err
}

// linef writes a line in one piece. On a terminal, messages then land between lines, where [Read] skips them.
func linef(w *bufio.Writer, format string, args ...any) error {
	line := fmt.Appendf(w.AvailableBuffer(), format, args...)
	if len(line) > w.Available() {
		_ = w.Flush() // Write returns the error
	}
	_, err := w.Write(line)
	return err
}

// findErasing finds the videos that acknowledged requests will erase. It comes before the books are read: a request
// that no longer waits has then been carried out.
func (s *Summary) findErasing(ctx context.Context, c *cluster.Cluster) {
	switch q, err := eraser.Read(ctx, c); {
	case err == nil:
		s.erasing, _ = q.Waiting()
	case !errors.Is(err, eraser.ErrNoTopic):
		s.warnf(doubt.UnreadErasures, "videos that wait for the eraser may be included: %w", err)
	}
}

// await waits for the requests that are acknowledged so far. Stopped or stuck processors only cause a warning: a backup
// that lacks the newest likes is better than none. It returns COUNT's positions.
func (s *Summary) await(ctx context.Context, c *cluster.Cluster, t *viewers.Topics) ([]*window.Position, error) {
	if t != nil {
		if err := t.Drain(ctx); err != nil {
			s.warnf(doubt.WaitingClicks, "viewers' clicks that wait in Kafka are not included: %w", err)
		}
	}
	if err := c.AwaitSummed(ctx); err != nil {
		s.warnf(doubt.WaitingLikes, "anonymous likes that wait in Kafka are not included: %w", err)
	}
	positions, err := c.Positions(ctx)
	if len(parcels.Unfinished(positions)) > 0 {
		s.warnf(doubt.UnfinishedImport, "an import has added only some of its totals, and the rest is not included")
	}
	return positions, err
}

// writeOthers writes the other likes, and compares the shares with the pairs, unless some were unread.
func (s *Summary) writeOthers(
	ctx context.Context, c *cluster.Cluster, t *viewers.Topics, b *books.Books, unread error, w *bufio.Writer,
) error {
	var differ int64
	var balance books.Balance
	err := b.Each(func(a books.Account) (err error) {
		if a.Erased || s.erasing[a.Video] {
			return nil
		}
		if balance.Add(a); b.Off(a) != 0 {
			differ++
		}
		if n := b.Other(a); n != 0 {
			s.addOther(n)
			c.Progress("wrote", s.Videos, 0, "totals")
			err = linef(w, "other\t%s\t%d\n", a.Video, n)
		}
		return cmp.Or(err, ctx.Err())
	})
	switch {
	case unread != nil: // it explains any difference, and the remedies below would do harm
		s.warn(unread)
	case b.Contradiction() != nil:
		s.warnf(doubt.ContradictingPairs, "%v", b.Contradiction())
	case differ == 0:
	case t == nil:
		s.warnf(doubt.UnseenPairs, "%s viewers' likes, but their records were not found, so these are saved as other likes: "+
			"check that this user may read topic %s",
			terminal.Count(differ, "video[s] [has|have]"), c.Viewers.Pairs)
	case balance.Lost():
		s.warnf(doubt.LostPairs, "%s: %s", balance.Loss(), books.BringPairsBack)
	default:
		s.warnf(doubt.SharesDiffer, `the viewers' share differs from who likes what for %s: see "counter audit --viewers"`,
			terminal.Count(differ, "video[s]"))
	}
	return cmp.Or(err, w.Flush())
}
