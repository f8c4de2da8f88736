package table

import (
	"bytes"
	"fmt"
	"slices"
	"unicode/utf8"

	"distributed-counter/counter/internal/doubt"
)

const (
	// Ids pass for cut off once they have this many suspicious zeros, and no long id has kept its digits.
	lostDigits = 3
	asText     = "If so, export the column as text"
)

// A Sighting remembers the first cell of some kind, and counts them.
type Sighting struct {
	Count, Line int64
	Text        string
}

// See counts a cell.
func (s *Sighting) See(line int64, text []byte) {
	if s.Count++; s.Count == 1 {
		s.Line, s.Text = line, string(text)
	}
}

func (s Sighting) String() string { return fmt.Sprintf("%d, the first on line %d", s.Count, s.Line) }

// IDs reads a column of ids, and notices what a spreadsheet has done to them.
type IDs struct {
	In    *Reader
	Role  string // video or viewer
	Valid func([]byte) error

	changed, zeros Sighting
	lost           int  // digits in zeros
	intact         bool // some long number has all its digits
}

// Of returns the id in a cell, unchecked.
func (c *IDs) Of(cell Cell) ID {
	if c.In.options.ExactIDs {
		return ID{Text: cell.Text, Marked: len(cell.Text) > 0 && (!cell.JSON() || !cell.Null())}
	}
	id := cell.ID()
	id.Marked = id.Marked || SumLabel(id.Text) && c.In.accepts(doubt.SumLabel, string(id.Text))
	return id
}

// Read returns the id in a cell of the current row, or an error if it is none or looks mangled.
func (c *IDs) Read(cell Cell) ([]byte, error) {
	id := c.Of(cell)
	if id.Changed {
		c.changed.See(c.In.line, cell.Text)
	}
	if !id.Marked && cell.Null() {
		return nil, fmt.Errorf("the row has no %s: delete such rows", c.Role)
	}
	if err := c.Valid(id.Text); err != nil {
		return nil, fmt.Errorf("%.40q: %w", id.Text, err)
	}
	if id.Marked {
		return id.Text, nil
	}
	return id.Text, c.check(id.Text, cell.Kind == bare)
}

func (c *IDs) check(id []byte, isBare bool) error {
	if n := LostDigits(id); n > 0 {
		c.lost += n
		c.zeros.See(c.In.line, id)
	} else if n < 0 {
		c.intact = true
	}
	switch ask, mangled := c.In.Ask, Mangled(id); {
	case SumLabel(id):
		return ask(doubt.SumLabel, string(id), "the row %q looks like a sum of other rows. If it is one, delete it", id)
	case isBare && missing(id):
		return ask(doubt.NullID, string(id), "the id %q looks like a missing value. If it is one, delete such rows", id)
	case isBare && inApostrophes(id):
		return ask(doubt.QuotedID, c.Role, "the id %q stands in single quotes. If they are no part of it, remove them", id)
	case isDamaged(id) && c.In.Manifest == nil:
		return ask(doubt.DamagedID, c.Role, "the id %q has U+FFFD. If that stands for a damaged character, correct it", id)
	case mangled != "":
		return ask(doubt.MangledID, c.Role, "the id %q looks like %s that a spreadsheet made of it. "+asText,
			id, mangled)
	}
	return nil
}

func isDamaged(id []byte) bool { return bytes.Contains(id, []byte(string(utf8.RuneError))) }

func inApostrophes(id []byte) bool { return len(id) > 2 && id[0] == '\'' && id[len(id)-1] == '\'' }

// Finish checks the column after its last row.
func (c *IDs) Finish() error {
	if s := c.changed; s.Count > 0 {
		c.In.Notef("ids without their padding, their ObjectId() or their protection for spreadsheets: "+
			"%v: %q (--exact-ids keeps them)", s, s.Text)
	}
	if c.lost < lostDigits || c.intact {
		return nil
	}
	return c.In.Ask(doubt.MangledID, c.Role, "line %d: the id %q, like every long number here, has only zeros after "+
		"15 digits, as if a spreadsheet had rounded it. "+asText, c.zeros.Line, c.zeros.Text)
}

// NoVideos returns the error for a column that was left over for the videos, but seems to hold times or counts.
func NoVideos(guessed Head) error {
	return doubt.UnlikelyColumn.Errorf("values such as %.40q would be read as videos, but look like times or counts. "+
		"If the table has no column of videos, add one. If they are ids, name their column with --video-column", guessed.First.Text)
}

// ViewerNames are the usual names of a column of viewers, as in [Column.Names].
var ViewerNames = [][]string{
	{"viewer", "viewerid", "vieweruuid", "user", "userid", "useruuid"},
	{"accountid", "memberid", "profileid", "customerid", "likedby", "username"},
}

// PostKeys are the names under which other tables refer to what is liked, in the form of [Column.Names].
var PostKeys = []string{"postid", "itemid", "contentid", "mediaid"}

// DoubtAttachment doubts a column named video that says whether a post has a video, or where its file is, while
// another column may name the post: one of [PostKeys], a slug, or one with another of the given names.
func DoubtAttachment(found Head, all []Head, names ...string) string {
	i := slices.IndexFunc(all, func(h Head) bool { return h.Is(PostKeys...) || h.Is("slug") || h.Is(names...) })
	if i < 0 || !found.Is("video") || !found.Truths && !found.Files {
		return ""
	}
	return fmt.Sprintf("the column %.40q seems to hold flags or files, and %.40q may name the video", found.Name, all[i].Name)
}
