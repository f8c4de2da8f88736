package terminal

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Visible returns an id as it is if a reader can see all of it, and otherwise as [Quote] does.
func Visible(id string) string {
	blank := func(r rune) bool { return unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r) }
	if Plain(id) != id || !utf8.ValidString(id) || strings.Join(strings.Fields(id), " ") != id ||
		strings.ContainsFunc(id, blank) {
		return Quote(id)
	}
	return id
}

// Quote returns text as a Go string literal in ASCII. It escapes spaces too, which [Screen.Wrap] would merge or drop.
func Quote(text string) string {
	return strings.ReplaceAll(strconv.QuoteToASCII(text), " ", `\x20`)
}
