package table

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"distributed-counter/counter/internal/doubt"
)

const (
	mostColumns = 2000 // that are watched or listed; PostgreSQL allows 1,600
	keptValues  = 4    // of each
)

// HistoryColumn is the fourth column of a file that counter unlike has saved. It has "yes" for a pair whose removal has
// counted in the history, and "no" for the others. Both are likes.
const HistoryColumn = "in_history"

// ignored is a column that is not read. It is watched, because it may change what the rows mean.
type ignored struct {
	name   string
	values []Cell // the first different ones that are not null
	filled int64  // the cells that are not null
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
	if len(column.values) == keptValues {
		return
	}
	text := trim(value.Text)
	text = text[:min(len(text), 100)]
	if !slices.ContainsFunc(column.values, func(c Cell) bool { return string(c.Text) == string(text) }) {
		column.values = append(column.values, Cell{slices.Clone(text), value.Kind})
	}
}

// EachIgnored calls see with the current row's cell of each column that is not read. A column keeps its index.
func (r *Reader) EachIgnored(see func(index int, name string, cell Cell)) {
	for i, c := range r.ignored {
		see(i, c.name, unwrap(c.cell))
		c.cell = Cell{} // the next row may lack it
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
	// eventName matches the time of something that may have happened to only some rows, such as archived_at. That is
	// as good as a removal, unless routineName matches too.
	eventName   = regexp.MustCompile(`[_ ](?i:at)$|[a-z]At$`)
	routineName = regexp.MustCompile(`^liked|creat|insert|updat|modif|edit|publi|post|upload|releas`)
	// countedName matches a column that says what a total counts, and not in which state its video is.
	countedName = regexp.MustCompile(`^(is)?(liked?|up|upvoted?|positive)$|^(vote|direction|action|event|verb)$|` +
		`reaction|emoji|able(type|class)$|contenttypeid$`)
	// countsName matches a column such as "Dislikes", which counts something beside a video's total.
	countsName    = regexp.MustCompile(`(dislike|unlike|downvote)(s|count)$`)
	negativeValue = regexp.MustCompile(`^(?i)(-1|deleted|removed)$`)
	otherValue    = regexp.MustCompile(`^(?i)((dis|un)liked?|(thumbs?_?)?down(voted?)?|(\S*[\\:.])?(comments?|reply))$`)

	// likeAction and otherAction match what a log of activities calls its rows, as in like-of or LikeAction.
	likeAction  = action(`liked?|upvoted?|favou?rited?`)
	otherAction = action(`dislike|repost|reblog|retweet|in.?reply.?to|(mention|bookmark).of`)

	// falseValue also matches what programs write for a missing time.
	falseValue = regexp.MustCompile(`^(` + falseWords + `|` + missingWords +
		`|(0000-00-00|0001-01-01|1970-01-01)[ t0:.+z]*)$`)
	likeValue = regexp.MustCompile(`^(` + trueWords + `|` + likeWords + `|video)$`)
	voidValue = regexp.MustCompile(removalName.String() + `|inactive|disabled|rejected|spam|^-\d`)
)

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
	if rows == Parts && slices.ContainsFunc(r.ignored, dates) {
		rows = Totals
	}
	for _, c := range r.ignored {
		switch marks := c.marksOtherRows(r.rows, rows); {
		case marks && (rows != Totals || c.saysWhatIsCounted()):
			r.Doubt(doubt.OtherRows, c.name, others, c.describe())
		case marks:
			r.Notef("Note: "+others+".", c.describe())
		case r.timeFlag != "" && c.holdsTimes():
			r.Notef("Note: %s. If these are the times of the likes, choose it with %s.", c.describe(), r.timeFlag)
		}
	}
}

func (c *ignored) saysWhatIsCounted() bool {
	return countedName.MatchString(normal(c.name)) || slices.ContainsFunc(c.values, func(v Cell) bool {
		return otherValue.Match(v.Text) || otherAction.Match(v.Text) || likeAction.Match(v.Text) ||
			strings.EqualFold(string(v.Text), "video")
	})
}

// marksOtherRows reports whether the column's values suggest that some of so many rows are no likes.
func (c *ignored) marksOtherRows(count int64, rows Rows) bool {
	name := normal(c.name)
	counts := rows != Likes && countsName.MatchString(name)
	if c.truths.divide(count) && !counts && (rows != Totals || c.saysWhatIsCounted()) {
		return true
	}
	gaps := c.filled < count
	removes := removalName.MatchString(name) || gaps && eventName.MatchString(c.name) && !routineName.MatchString(name)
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
	return c.values != nil && !slices.ContainsFunc(c.values, func(v Cell) bool { return !unwrap(v).IsTime() })
}
