package table

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"distributed-counter/counter/internal/doubt"
)

const (
	mostColumns = 2000 // that are watched or listed; PostgreSQL allows 1,600
	keptValues  = 4    // of each
	followed    = 1000 // videos whose first rows are kept
)

// HistoryColumn is the fourth column of a file that counter unlike has saved. It has "yes" for a pair whose removal has
// counted in the history, and "no" for the others. Both are likes.
const HistoryColumn = "in_history"

// ignored is a column that is not read. It is watched, because it may change what the rows mean.
type ignored struct {
	name   string
	values []Cell // the first different ones that are not null
	filled int64  // the cells that are not null
	event  bool   // it is named like the time of something that may have happened to only some rows
	unset  int64  // the filled cells of an event that say "never", such as 0000-00-00
	splits bool   // it differs between the rows of one video, so it describes the row and not the video
	cell   Cell   // that of the current row
	truths truths
}

// ignore notes a cell of a column that is not read.
func (r *Reader) ignore(name []byte, value Cell) {
	column := r.byName[string(name)]
	if column == nil {
		if len(r.ignored) == mostColumns {
			return
		}
		column = &ignored{name: string(name)}
		column.event = eventName.Match(name) && !routineName.MatchString(normal(column.name))
		index := r.header != nil && column.name == "1" // pandas numbers the rows in a first column without a name
		column.truths.other = index || Head{Name: column.name}.IsKey() || column.name == HistoryColumn
		r.byName[column.name], r.ignored = column, append(r.ignored, column)
	}
	column.cell = value
	column.truths.see(value)
	if value.Null() {
		return
	}
	column.filled++
	if column.event && isFalse(value) {
		column.unset++
	}
	if len(column.values) == keptValues {
		return
	}
	text := trim(value.Text)
	text = text[:min(len(text), 100)]
	if !slices.ContainsFunc(column.values, func(c Cell) bool { return string(c.Text) == string(text) }) {
		column.values = append(column.values, Cell{slices.Clone(text), value.Kind})
	}
}

// Follow compares the unread cells of the current row with those of its video's first row. Beyond the first videos, it
// compares only rows that are adjacent.
func (r *Reader) Follow(video []byte) {
	if r.ignored == nil && r.members == nil { // only JSON Lines can bring further columns
		return
	}
	first, seen := r.firstRows[string(video)]
	for i, c := range r.ignored {
		var hash uint32 // 0 for null
		if !c.cell.Null() {
			hash = crc32.ChecksumIEEE(trim(c.cell.Text))
		}
		if i == len(first) {
			first = append(first, 0)
		}
		if !seen {
			first[i] = hash
		}
		c.splits = c.splits || first[i] != hash
	}
	if !seen {
		if len(r.firstRows) == followed {
			delete(r.firstRows, r.newest)
		}
		r.newest = string(video)
		r.firstRows[r.newest] = first
	}
}

// EachIgnored calls see with the current row's cell of each column that is not read, and with whether [Reader.Follow]
// has seen the column differ. A column keeps its index.
func (r *Reader) EachIgnored(see func(index int, name string, cell Cell, splits bool)) {
	for i, c := range r.ignored {
		see(i, c.name, unwrap(c.cell), c.splits)
	}
}

const likeWords = `liked?|up|upvoted?|active`

var (
	// removalName matches a column that is false or empty for a like.
	removalName = regexp.MustCompile(`dislike|unlike|downvote|delete|remove|discard|revoke|cancel`)
	// kindName matches a column that says what a row is. It also tells liked from deleted if all rows are false.
	kindName = regexp.MustCompile(`^(is)?(` + likeWords + `|enabled|positive)$|` +
		`^(like|vote|reaction|rating)?(flag|value|weight)$|` +
		`^(score|vote|rating|direction|action|event|verb|entity|table)$|(type|kind|class|model|state|status|reaction|emoji)(id|name)?$`)
	// eventName matches names such as archived_at, hiddenOn and date_archived. Such a time in only some rows is as good
	// as a removal, unless routineName matches too. Only the names of atName need no readable time to show it.
	atName      = regexp.MustCompile(`[_ ](?i:at)$|[a-z]At$`)
	eventName   = regexp.MustCompile(atName.String() + `|[_ ](?i:on)$|[a-z]On$|ed([^a-z]|$)`)
	routineName = regexp.MustCompile(`^liked|added|creat|insert|updat|modif|edit|publi|post|upload|releas`)
	// countedName matches a column that says what a total counts, and not in which state its video is.
	countedName = regexp.MustCompile(`^(is)?(liked?|up|upvoted?|positive)$|^(vote|direction|action|event|verb)$|` +
		`(reaction|emoji)(type|kind|id|name|code)?$|able(type|class)$|contenttypeid$`)
	// countsName matches a column such as "Dislikes", which counts something beside a video's total.
	countsName    = regexp.MustCompile(`(dislike|unlike|downvote)(s|count)$|likes(added|removed)$`)
	negativeValue = regexp.MustCompile(`^(?i)(-1|deleted|removed)$`)
	otherValue    = regexp.MustCompile(`^(?i)((dis|un)liked?|(thumbs?_?)?down(voted?)?|(\S*[\\:.])?(comments?|reply))$`)
	// videoClass matches how a table of likes of several things names the class of videos.
	videoClass = regexp.MustCompile(`^(\S*[\\:.])?Video$`)

	// likeAction and otherAction match what a log of activities calls its rows, as in like-of or LikeAction.
	likeAction  = action(`liked?|upvoted?|favou?rited?`)
	otherAction = action(`dislike|repost|reblog|retweet|in.?reply.?to|(mention|bookmark).of`)

	// falseValue also matches what programs write for a missing time.
	falseValue = regexp.MustCompile(`^(` + falseWords + `|` + missingWords +
		`|(0000-00-00|0001-01-01|1970-01-01)[ t0:.+z]*)$`)
	likeValue = regexp.MustCompile(`^(` + trueWords + `|` + likeWords + `|video)$`)
	voidValue = regexp.MustCompile(removalName.String() + `|inactive|disabled|rejected|spam|^-\d`)
)

func isFalse(c Cell) bool { return falseValue.Match(bytes.ToLower(trim(unwrap(c).Text))) }

func action(verbs string) *regexp.Regexp {
	return regexp.MustCompile(`^(?i)(\S*[.:#_])?(` + verbs + `)([-_ ]?(of|action|event))?$`)
}

// Rows says what the rows of a table are.
type Rows int

// Each row is one like, the total of a video or of its period, or a part that is added to its video's other rows.
const (
	Likes Rows = iota
	Totals
	Parts
)

// checkIgnored asks about the unread columns that seem to mark rows that are no likes. A video's total is right
// whether the video is public or deleted, so in a table of totals, a column with such a state only gets a note.
func (r *Reader) checkIgnored(rows Rows) {
	const others = "%s. If it marks dislikes, other actions, deleted rows or likes of other things than videos, " +
		"leave those rows out of the file"
	if r.ignored != nil {
		r.Notef("ignored columns: %s", Quoted(r.Unread()))
	}
	dates := func(c *ignored) bool { return c.holdsTimes() && !c.marksOtherRows(r.rows, Likes) }
	added := rows == Parts
	if added && slices.ContainsFunc(r.ignored, dates) {
		rows = Totals
	}
	for _, c := range r.ignored {
		switch marks := c.marksOtherRows(r.rows, rows); {
		case marks && (rows != Totals || c.saysWhatIsCounted() || c.sortsRows(added)):
			r.Doubt(doubt.OtherRows, c.name, others, c.describe())
		case marks:
			r.Notef("Note: "+others+".", c.describe())
		case r.timeFlag != "" && c.holdsTimes():
			r.Notef("Note: %s. If these are the times of the likes, choose it with %s.", c.describe(), r.timeFlag)
		}
	}
}

// saysWhatIsCounted reports whether the column names what each total counts. One word such as "Down" does not show
// that, since it may be a video's title.
func (c *ignored) saysWhatIsCounted() bool {
	words := 0
	for _, v := range c.values {
		if otherValue.Match(v.Text) || otherAction.Match(v.Text) || likeAction.Match(v.Text) ||
			videoClass.Match(v.Text) || c.splits && bytes.EqualFold(v.Text, []byte("video")) {
			words++
		}
	}
	name := normal(c.name)
	return countedName.MatchString(name) || words > 0 && (c.splits || kindName.MatchString(name)) ||
		words > 1 && words == len(c.values)
}

// sortsRows reports whether the column divides a video's rows into kinds. A few numbers are codes, and many are a
// measure, as are removals beyond 0 and 1. Other values may be a state that has changed, which matters only if the rows
// are added up.
func (c *ignored) sortsRows(added bool) bool {
	text := func(v Cell) bool { return !unwrap(v).Numeric() && !missing(v.Text) }
	if c.holdsTimes() || slices.ContainsFunc(c.values, text) {
		return c.splits && added
	}
	measure := len(c.values) == keptValues || c.truths.other && removalName.MatchString(normal(c.name))
	return c.splits && !measure
}

// marksOtherRows reports whether the column's values suggest that some of so many rows are no likes.
func (c *ignored) marksOtherRows(count int64, rows Rows) bool {
	name := normal(c.name)
	counts := rows != Likes && countsName.MatchString(name)
	if c.truths.divide(count) && !counts && (rows != Totals || c.saysWhatIsCounted()) {
		return true
	}
	gaps := c.filled < count
	happened := c.event && c.filled-c.unset < count && (atName.MatchString(c.name) || c.holdsTimes())
	removes := removalName.MatchString(name) || happened
	unseen := len(c.values) == keptValues // there may be more values
	varies := len(c.values) > 1
	namesLikes := slices.ContainsFunc(c.values, func(v Cell) bool { return likeAction.Match(v.Text) })
	return slices.ContainsFunc(c.values, func(v Cell) bool {
		text := strings.ToLower(string(unwrap(v).Text))
		switch {
		case negativeValue.MatchString(text), otherValue.MatchString(text), otherAction.MatchString(text):
			return true
		case namesLikes && !likeAction.MatchString(text) && !likeValue.MatchString(text):
			return true
		case counts:
			return false
		case removes:
			return unseen || !falseValue.MatchString(text)
		case kindName.MatchString(name):
			void := falseValue.MatchString(text) || voidValue.MatchString(text)
			return unseen || gaps || void || varies && !likeValue.MatchString(text)
		}
		return false
	})
}

// describe returns the column's name and its first values.
func (c *ignored) describe() string {
	var values []string
	for _, v := range c.values {
		values = append(values, string(v.Text))
	}
	return fmt.Sprintf("the column %.40q is ignored, and holds %s", c.name, Quoted(values))
}

// Quoted lists texts from a file for people.
func Quoted(texts []string) string {
	var all []string
	for _, text := range texts {
		all = append(all, fmt.Sprintf("%.40q", text))
	}
	return strings.Join(all, ", ")
}

func (c *ignored) holdsTimes() bool {
	set := slices.DeleteFunc(slices.Clone(c.values), isFalse)
	return len(set) > 0 && !slices.ContainsFunc(set, func(v Cell) bool { return !unwrap(v).IsTime() })
}
