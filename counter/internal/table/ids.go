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
	asText     = "export the column as text or, if the ids are right, pass --exact-ids"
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

// IDs reads a column of ids, and notices what a spreadsheet has done to them.
type IDs struct {
	Exact    bool // take ids as they stand
	Exported bool // a manifest vouches for the file

	changed, zeros Sighting
	lost           int  // digits in zeros
	intact         bool // some long number has all its digits
}

// Of returns the id in a cell.
func (c *IDs) Of(cell Cell) ID {
	if c.Exact {
		return ID{Text: cell.Text, Marked: len(cell.Text) > 0 && (!cell.JSON() || !cell.Null())}
	}
	return cell.ID()
}

// Check returns an error if the id of a cell looks mangled.
func (c *IDs) Check(line int64, cell Cell, id ID) error {
	if id.Changed {
		c.changed.See(line, cell.Text)
	}
	if id.Marked {
		return nil
	}
	if cell.Kind == bare && missing(id.Text) {
		return doubt.NullID.Errorf("the id %q looks like a missing value: delete such rows or, if it is an id, "+
			"put it in quotes", id.Text)
	}
	if cell.Kind == bare && inApostrophes(id.Text) {
		return doubt.QuotedID.Errorf("the id %q stands in single quotes: remove them or, "+
			"if they are part of the id, pass --exact-ids", id.Text)
	}
	if isDamaged(id.Text) && !c.Exported {
		return doubt.DamagedID.Errorf("the id %q has U+FFFD, which stands for a damaged character: correct it or, "+
			"if the id is right, pass --exact-ids", id.Text)
	}
	if what := Mangled(id.Text); what != "" {
		return doubt.MangledID.Errorf("the id %q looks like %s that a spreadsheet made of it: %s", id.Text, what,
			asText)
	}
	if n := LostDigits(id.Text); n > 0 {
		c.lost += n
		c.zeros.See(line, id.Text)
	} else if n < 0 {
		c.intact = true
	}
	return nil
}

func isDamaged(id []byte) bool { return bytes.Contains(id, []byte(string(utf8.RuneError))) }

func inApostrophes(id []byte) bool { return len(id) > 2 && id[0] == '\'' && id[len(id)-1] == '\'' }

// Finish judges the column after its last row, and returns notes for people.
func (c *IDs) Finish() (notes []string, err error) {
	if c.lost >= lostDigits && !c.intact {
		return nil, doubt.MangledID.Errorf("line %d: the id %q, like every long number here, "+
			"has only zeros after 15 digits, as if a spreadsheet had rounded it: %s",
			c.zeros.Line, c.zeros.Text, asText)
	}
	if s := c.changed; s.Count > 0 {
		notes = append(notes, fmt.Sprintf("ids without their padding, their ObjectId() or their protection for spreadsheets: %d, the first on line %d: %q (--exact-ids keeps them)",
			s.Count, s.Line, s.Text))
	}
	return notes, nil
}

// NoVideos returns the error for a column that was left over for the videos, but seems to hold times or counts.
func NoVideos(guessed Head) error {
	return doubt.UnlikelyColumn.Errorf("values such as %.40q would be read as videos, but look like times or counts. "+
		"If the table has no column of videos, add one. If they are ids, name their column with --video-column", guessed.First.Text)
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
