package table

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/terminal"
)

// Notef adds a line to what [Reader.Finish] says about how the file was read.
func (r *Reader) Notef(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// NoteAny notes how many rows of a kind there are, unless there is none.
func (r *Reader) NoteAny(s Sighting, kind string) {
	if s.Count > 0 {
		r.Notef("%s: %v", kind, s)
	}
}

// Ask returns the error of a safety check that has found something, or nil if the options accept that. The subject is
// the column or the row in question, so that the answer settles no question about another one.
func (r *Reader) Ask(code doubt.Code, subject, format string, args ...any) error {
	if r.accepts(code, subject) {
		return nil
	}
	return code.Errorf("%s. Otherwise pass --accept %s", fmt.Sprintf(format, args...),
		terminal.Argument(string(code)+":"+subject))
}

func (r *Reader) accepts(code doubt.Code, subject string) bool {
	answer := string(code) + ":" + subject
	accepted := slices.Contains(r.options.Accept, answer)
	if accepted && !slices.Contains(r.used, answer) {
		r.used = append(r.used, answer)
		r.Notef("accepted: %q", answer)
	}
	return accepted
}

// Doubt is like [Reader.Ask], but leaves the error to [Reader.Finish], which reports all of them at once.
func (r *Reader) Doubt(code doubt.Code, subject, format string, args ...any) {
	if r.options.Force {
		r.Notef("accepted: "+format, args...)
		return
	}
	r.doubts = errors.Join(r.doubts, r.Ask(code, subject, format, args...))
}

// DoubtUnread calls [Reader.Doubt] for each unread column that has one of the names, as in [Column.Names].
func (r *Reader) DoubtUnread(code doubt.Code, names [][]string, remedy string) {
	for _, c := range r.ignored {
		if c.filled > 0 && slices.Contains(slices.Concat(names...), normal(c.name)) {
			r.Doubt(code, c.name, "the column %.40q is not read. %s", c.name,
				strings.ReplaceAll(remedy, "NAME", terminal.Argument(c.name)))
		}
	}
}

// likerName matches a column that is named after who has liked or voted, such as voter_id.
var likerName = regexp.MustCompile(`(lik|vot|favou?rit|react)(er|or|edby)(id|uuid|name)?$`)

// DoubtViewers doubts each unread column that names viewers, whose likes the option would make anonymous. Beside
// totals, a user that is the same in all rows of a video is its owner.
func (r *Reader) DoubtViewers(rows Rows, option string) {
	for _, c := range r.ignored {
		named := Head{Name: c.name}.Is(slices.Concat(ViewerNames...)...) || likerName.MatchString(normal(c.name))
		if named && c.filled > 0 && (rows == Likes || c.splits) {
			r.Doubt(doubt.UnreadViewers, c.name, "the column %.40q is not read. If it says who gave the like, "+
				"pass --pairs instead of %s, or these viewers can like again", c.name, option)
		}
	}
}

// Unread returns the names of the columns that are not read.
func (r *Reader) Unread() (names []string) {
	for _, c := range r.ignored {
		names = append(names, c.name)
	}
	return names
}

// Finish returns how the file was read, after its last row. It fails if a safety check has no answer.
func (r *Reader) Finish(rows Rows) (notes []string, err error) {
	if r.headless {
		return nil, doubt.HeaderOrRow.Errorf("line %d looks like a header, but the next row has the same words in "+
			"the columns that are read. "+
			"If it is a row too, add a header above it, with other names than those words, and choose the columns by name", r.top)
	}
	r.checkIgnored(rows)
	r.NoteAny(r.skipped, "skipped as empty rows, rules or comments")
	r.NoteAny(r.repeats, "skipped as repeated headers")
	if r.alike.Count > 0 {
		r.Doubt(doubt.RepeatedHeader, r.subject(r.header),
			"rows that may repeat the header: %v. If they do, delete them", r.alike)
	}
	if r.long.Count > 0 {
		r.Doubt(doubt.ExtraCells, fmt.Sprint(r.width+1), "rows with empty cells beyond the last column: %v. "+
			"If a cell there holds the separator, put quotes around it", r.long)
	}
	return r.notes, r.doubts
}

// subject names a row by the cells that are read, since its line may have another row in the next file.
func (r *Reader) subject(row []Cell) string {
	var texts []string
	for _, place := range r.places {
		if place < len(row) {
			texts = append(texts, string(trim(row[place].Text)))
		}
	}
	return strings.Join(texts, ",")
}
