package terminal

import (
	"fmt"
	"regexp"
	"strings"
)

var shellWord = regexp.MustCompile(`^[\w@%+:,./-][\w@%+=:,./-]*$`)

// Argument returns a text as one word of a shell's command line. It escapes what a reader could not see, or what
// [Screen.Wrap] would merge, in the way of bash and zsh.
func Argument(text string) string {
	switch {
	case shellWord.MatchString(text):
		return text
	case Visible(text) == text:
		return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	}
	var word strings.Builder
	for _, c := range []byte(text) {
		if c > ' ' && c < 0x7f && c != '\'' && c != '\\' {
			word.WriteByte(c)
		} else {
			fmt.Fprintf(&word, `\x%02x`, c)
		}
	}
	return "$'" + word.String() + "'"
}
