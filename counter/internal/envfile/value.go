package envfile

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

type parser struct {
	File
	rest    string // what is not read yet; it ends with a line break
	line    int    // of the setting that is being read
	compose bool   // the runner is Compose, and not systemd
}

var (
	blanks     = regexp.MustCompile(`^[ \t]*`)
	endOfBare  = regexp.MustCompile(`^(?:[ \t]+(#.*)?)?(?:\n|$)`)
	endOfQuote = regexp.MustCompile(`^[ \t]*(#.*)?\n`)
	reference  = regexp.MustCompile(`^\$(?:([A-Za-z_]\w*)|\{(\w+)(?::-([^${}"\\\n]*))?\})`)

	// Each of these has the escaped character as its group.
	escapedLetter    = regexp.MustCompile(`^\\(\w)`)
	escapedAny       = regexp.MustCompile(`(?s)^\\(.)`)
	escapedInSystemd = regexp.MustCompile("^\\\\([\"\\\\$`\n])")
	escapedInCompose = regexp.MustCompile(`^\\(["\\abfnrtv]|0[0-3][0-7]{2})`)
)

// take consumes a match at the start of the rest, and returns its groups, or nil.
func (p *parser) take(pattern *regexp.Regexp) []string {
	match := pattern.FindStringSubmatch(p.rest)
	if match != nil {
		p.next(len(match[0]))
	}
	return match
}

// skip consumes a prefix, and reports whether the rest began with it.
func (p *parser) skip(prefix string) (found bool) {
	p.rest, found = strings.CutPrefix(p.rest, prefix)
	return found
}

func (p *parser) next(n int) (text string) {
	text, p.rest = p.rest[:n], p.rest[n:]
	return text
}

// value reads a value and the end of its line.
func (p *parser) value() (value string, commented bool, err error) {
	if !endOfBare.MatchString(p.rest) {
		p.take(blanks)
	}
	quoted := false
	for ; p.rest[0] == '\'' || p.rest[0] == '"'; quoted = true {
		part, err := p.quoted(p.next(1))
		if err != nil {
			return "", false, err
		}
		value += part
		if end := p.take(endOfQuote); end != nil {
			return value, end[1] != "", nil
		}
	}
	tail, commented, err := p.bare()
	if quoted && strings.ContainsAny(tail, "'\" \t") {
		err = errors.New("text follows the closing quote: put the whole value in one pair of quotes")
	}
	return value + tail, commented, err
}

// bare reads text without quotes, and the end of its line.
func (p *parser) bare() (value string, commented bool, err error) {
	for {
		if end := p.take(endOfBare); end != nil {
			return value, end[1] != "", nil
		}
		switch {
		case p.compose || p.rest[0] != '\\':
			value += p.expanded()
		case escapedLetter.MatchString(p.rest):
			return "", false, errors.New("a backslash outside quotes would be dropped: " +
				"put the value in single quotes to keep it, or else remove it")
		case !p.skip("\\\n"):
			p.Warn(p.line, "a backslash outside quotes is dropped: put the value in single quotes to keep it")
			value += p.take(escapedAny)[1]
		}
	}
}

// quoted reads text up to a closing quote, and that quote.
func (p *parser) quoted(quote string) (value string, err error) {
	for !p.skip(quote) {
		switch {
		case p.rest == "":
			return "", errors.New("the closing quote is missing")
		case quote == `"`:
			value += p.inDoubleQuotes()
		case p.skip(`\\`):
			value += `\\`
		case strings.HasPrefix(p.rest, `\'`) && (p.compose || !endOfBare.MatchString(p.rest[2:])):
			value += p.next(2)[1:]
		default:
			value += p.next(1)
		}
	}
	return value, nil
}

// inDoubleQuotes reads one escape, reference or byte.
func (p *parser) inDoubleQuotes() string {
	if !p.compose {
		if escape := p.take(escapedInSystemd); escape != nil {
			return strings.TrimSuffix(escape[1], "\n")
		}
		if escapedInCompose.MatchString(p.rest) {
			p.Warn(p.line, "this backslash is kept, and is no escape: put the value in single quotes")
		}
	} else if p.skip(`\$`) {
		return "$"
	} else if escape := p.take(escapedInCompose); escape != nil {
		text, _ := strconv.Unquote(`"\` + strings.TrimPrefix(escape[1], "0") + `"`) // only valid escapes match
		return text
	}
	return p.expanded()
}

// expanded reads one byte, or under Compose a reference to an earlier setting.
func (p *parser) expanded() string {
	if p.compose && p.skip("$$") {
		p.Warn(p.line, "$$ stands for one $: put the value in single quotes to keep both")
		return "$"
	}
	match := reference.FindStringSubmatch(p.rest)
	if p.compose && match != nil {
		if s := p.Get(match[1] + match[2]); s.Line != 0 || strings.Contains(match[0], ":-") {
			p.next(len(match[0]))
			return cmp.Or(s.Value, match[3])
		}
	}
	if match != nil || strings.HasPrefix(p.rest, "${") || strings.HasPrefix(p.rest, "$(") {
		p.Warn(p.line, "the $ is kept, and nothing is expanded: write the value out, in single quotes")
	}
	return p.next(1)
}
