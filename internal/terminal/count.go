package terminal

import (
	"regexp"

	"github.com/dustin/go-humanize"
)

// Thousands returns a number with commas: 1,234,567.
func Thousands(n int64) string { return humanize.Comma(n) }

var choice = regexp.MustCompile(`\[(?:([a-z ]*)\|)?([a-z ]*)\]`)

// Agree puts a phrase such as "like[s] [was|were] lost" into the singular or the plural. It must hold no id.
func Agree(n int64, phrase string) string {
	if n == 1 || n == -1 {
		return choice.ReplaceAllString(phrase, "$1")
	}
	return choice.ReplaceAllString(phrase, "$2")
}

// Count returns a number, and a phrase that is made to [Agree] with it.
func Count(n int64, phrase string) string { return Thousands(n) + " " + Agree(n, phrase) }
