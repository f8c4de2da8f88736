package table

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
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
	nulls  bool   // some cells are null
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
	if len(column.values) == keptValues {
		return
	}
	if value.Null() {
		column.nulls = true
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
	// countsName matches a column such as "Dislikes", which counts something beside a video's total.
	countsName    = regexp.MustCompile(`(dislike|unlike|downvote)(s|count)$`)
	negativeValue = regexp.MustCompile(`^(?i)(-1|(dis|un)liked?|(thumbs?_?)?down(voted?)?|deleted|removed|(\S*[\\:.])?(comments?|reply))$`)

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

// marksOtherRows reports whether the column's values suggest that some of so many rows are no likes.
func (c *ignored) marksOtherRows(rows int64, totals bool) bool {
	if c.truths.divide(rows) && !totals {
		return true
	}
	name := normal(c.name)
	counts := totals && countsName.MatchString(name)
	unseen := len(c.values) == keptValues // there may be more values
	varies := len(c.values) > 1
	namesLikes := slices.ContainsFunc(c.values, func(v Cell) bool { return likeAction.Match(v.Text) })
	return slices.ContainsFunc(c.values, func(v Cell) bool {
		text := strings.ToLower(string(unwrap(v).Text))
		switch {
		case negativeValue.MatchString(text), otherAction.MatchString(text):
			return true
		case namesLikes && !likeAction.MatchString(text) && !likeValue.MatchString(text):
			return true
		case counts:
			return false
		case removalName.MatchString(name):
			return unseen || !falseValue.MatchString(text)
		case kindName.MatchString(name):
			void := falseValue.MatchString(text) || voidValue.MatchString(text)
			return unseen || c.nulls || void || varies && !likeValue.MatchString(text)
		}
		return false
	})
}

// describe returns the column's name and its first values.
func (c *ignored) describe() string {
	var values []string
	for _, v := range c.values {
		values = append(values, fmt.Sprintf("%.30q", v.Text))
	}
	return fmt.Sprintf("the column %.40q is ignored, and holds %s", c.name, strings.Join(values, ", "))
}

func (c *ignored) holdsTimes() bool {
	return c.values != nil && !slices.ContainsFunc(c.values, func(v Cell) bool { return !unwrap(v).IsTime() })
}
