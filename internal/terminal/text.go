package terminal

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/jedib0t/go-pretty/v6/text"
)

// Plain replaces characters that are not printable by "?", so that a text cannot
// control the terminal. Video ids have no control characters, but they may have
// characters that change the writing direction of a line.
func Plain(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, s)
}

// The library would take letters such as Cyrillic ones for wide in an East Asian locale, which few terminals do.
func init() { text.OverrideRuneWidthEastAsianWidth(false) }

// Width returns how many columns a printable text takes. It adds up characters, as the library does when it
// shortens or pads a text. The library's StringWidth gives less for Indic scripts and for flags.
func Width(s string) int { return text.StringWidthWithoutEscSequences(s) }

// Fit returns a text of exactly the given width, in columns. A shorter text is padded
// with spaces. A longer text is shortened, and ends with an ellipsis.
func Fit(s string, width int) string {
	if width <= 0 { // the library takes that for no limit
		return ""
	}
	return text.Pad(text.Snip(s, width, "…"), width, ' ')
}

// Cut splits a text into lines of at most the given width, so that all of the text can be
// read even on a narrow terminal. A character that exceeds the width gets a line of its own.
// The library's WrapText would merge the spaces within an id.
func Cut(s string, width int) []string {
	var lines []string
	begin, used := 0, 0
	for i, r := range s {
		if w := text.RuneWidth(r); used+w > width && i > begin {
			lines = append(lines, s[begin:i])
			begin, used = i, w
		} else {
			used += w
		}
	}
	return append(lines, s[begin:])
}

// Right pads a text with spaces on its left until it has the given width.
func Right(s string, width int) string { return text.AlignRight.Apply(s, width) }

// Number formats a count in at most five columns: 9999, 12.3k, 999k, 1.0M. It
// rounds down, so that it never shows more likes than there are. go-humanize's "999.9 k" takes seven columns.
func Number(n uint64) string {
	if n < 10_000 {
		return strconv.FormatUint(n, 10)
	}
	unit := -1
	tenths := n // after the loop: n in tenths of the chosen unit
	for tenths >= 10_000 && unit < len(units)-1 {
		if unit++; unit == 0 {
			tenths = n / 100
		} else {
			tenths /= 1000
		}
	}
	if tenths < 1000 {
		return strconv.FormatUint(tenths/10, 10) + "." + strconv.FormatUint(tenths%10, 10) + units[unit:unit+1]
	}
	return strconv.FormatUint(tenths/10, 10) + units[unit:unit+1]
}

const units = "kMGTPE"
