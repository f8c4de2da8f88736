package terminal

import (
	"strconv"
	"strings"
	"unicode"
)

// Plain replaces characters that are not printable by "?", so that a text cannot
// control the terminal. Video ids have no control characters, but they may have
// characters that change the writing direction of a line.
func Plain(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, text)
}

// runeWidth returns the number of columns of a printable rune: 0 for combining
// marks, 2 for wide letters of East Asia and for emoji.
func runeWidth(r rune) int {
	if unicode.In(r, unicode.Mn, unicode.Me) {
		return 0
	}
	for _, wide := range [...][2]rune{
		{0x1100, 0x115f}, {0x2e80, 0xa4cf}, {0xac00, 0xd7a3}, {0xf900, 0xfaff}, {0xfe30, 0xfe6f},
		{0xff00, 0xff60}, {0xffe0, 0xffe6}, {0x1f300, 0x1faff}, {0x20000, 0x3fffd},
	} {
		if r >= wide[0] && r <= wide[1] {
			return 2
		}
	}
	return 1
}

// Width returns how many columns a printable text takes.
func Width(text string) int {
	n := 0
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

// Fit returns a text of exactly the given width, in columns. A shorter text is padded
// with spaces. A longer text is shortened, and ends with an ellipsis.
func Fit(text string, width int) string {
	if spaces := width - Width(text); spaces >= 0 {
		return text + strings.Repeat(" ", spaces)
	}
	var b strings.Builder
	used := 0
	for _, r := range text {
		w := runeWidth(r)
		if used+w > width-1 {
			break
		}
		b.WriteRune(r)
		used += w
	}
	if width > 0 {
		b.WriteString("…")
		used++
	}
	return b.String() + strings.Repeat(" ", max(0, width-used))
}

// Cut splits a text into lines of at most the given width, so that all of the text can be
// read even on a narrow terminal. A character that exceeds the width gets a line of its own.
func Cut(text string, width int) []string {
	var lines []string
	begin, used := 0, 0
	for i, r := range text {
		if w := runeWidth(r); used+w > width && i > begin {
			lines = append(lines, text[begin:i])
			begin, used = i, w
		} else {
			used += w
		}
	}
	return append(lines, text[begin:])
}

// Right pads a text with spaces on its left until it has the given width.
func Right(text string, width int) string {
	return strings.Repeat(" ", max(0, width-Width(text))) + text
}

// Number formats a count in at most five columns: 9999, 12.3k, 999k, 1.0M. It
// rounds down, so that it never shows more likes than there are.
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
