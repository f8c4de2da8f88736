package likes

import (
	"regexp"
	"regexp/syntax"
	"strings"
)

// IDRule says which ids can be liked: those that match the regular expression of COUNTER_VIDEO_IDS in full.
// The zero IDRule allows all.
type IDRule struct{ whole *regexp.Regexp }

// ParseIDRule returns the rule of an expression in the syntax of package regexp. The empty expression allows all ids.
func ParseIDRule(expression string) (IDRule, error) {
	if expression == "" {
		return IDRule{}, nil
	}
	// Parsed alone first, so that a text such as "a)|(b" cannot escape the anchors.
	parsed, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return IDRule{}, err
	}
	whole, err := regexp.Compile(`\A(?:` + parsed.String() + `)\z`)
	return IDRule{whole}, err
}

// Allows reports whether an id matches in full.
func (r IDRule) Allows(id []byte) bool { return r.whole == nil || r.whole.Match(id) }

// Example returns an id that the rule allows, preferably "cat". It returns "" if it finds none.
func (r IDRule) Example() string {
	if r.Allows([]byte("cat")) {
		return "cat"
	}
	parsed, err := syntax.Parse(r.whole.String(), syntax.Perl)
	if err != nil {
		return ""
	}
	if id := []byte(sample(parsed)); r.Allows(id) && CheckAddressableID(id) == nil {
		return string(id)
	}
	return ""
}

// sample returns a short text that matches, unless an assertion such as \b forbids it.
func sample(e *syntax.Regexp) string {
	switch e.Op {
	case syntax.OpLiteral:
		return string(e.Rune)
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return "1"
	case syntax.OpCharClass:
		for _, c := range "1aA" {
			for i := 0; i < len(e.Rune); i += 2 {
				if e.Rune[i] <= c && c <= e.Rune[i+1] {
					return string(c)
				}
			}
		}
		return string(e.Rune[:min(1, len(e.Rune))])
	case syntax.OpRepeat:
		return strings.Repeat(sample(e.Sub[0]), max(e.Min, 1))
	case syntax.OpAlternate:
		return sample(e.Sub[0])
	default:
		var text strings.Builder
		for _, part := range e.Sub {
			text.WriteString(sample(part))
		}
		return text.String()
	}
}
