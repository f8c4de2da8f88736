package table

import (
	"regexp"
	"strings"
)

// How databases and spreadsheets write truth values, and a missing value.
const (
	trueWords    = `t|true|wahr|vrai|verdadero|verdadeiro|vero|waar|y|yes|ja|oui|sí|on|\+?1([.,]0+)?`
	falseWords   = `f|false|falsch|faux|falso|onwaar|n|no|nein|non|off|0([.,]0+)?`
	missingWords = `none|null|na[nt]?|<na>`
)

// truthValue has a group for true, which is empty for false and for a missing value.
var truthValue = regexp.MustCompile(`^(?:(` + trueWords + `)|` + falseWords + `|` + missingWords + `)$`)

// truths counts the cells of a column, as long as it has nothing but truth values.
type truths struct {
	trues, untrues int64 // the latter are false or null
	other          bool  // some cell has another value, or the column is known to mean something else
}

func (t *truths) see(c Cell) {
	if t.other {
		return
	}
	c = unwrap(c)
	m := truthValue.FindStringSubmatch(strings.ToLower(string(trim(c.Text))))
	switch {
	case m == nil && !c.Null():
		t.other = true
	case m != nil && m[1] != "":
		t.trues++
	default:
		t.untrues++
	}
}

// divide reports whether the column is true in some of so many rows, and not in others. A row may lack the column.
func (t *truths) divide(rows int64) bool {
	return !t.other && t.trues > 0 && (t.untrues > 0 || t.trues < rows)
}
