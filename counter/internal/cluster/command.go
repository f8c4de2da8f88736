package cluster

import (
	"slices"
	"strings"

	"distributed-counter/internal/terminal"
)

// Place says where the operator runs counter.
type Place struct{ OneServer bool }

// Command returns what the operator types to run a verb, which may have flags, with some arguments.
func (p Place) Command(verb string, args ...string) string {
	words := []string{"counter", verb}
	if p.OneServer {
		words[0] = "sudo likes counter"
	}
	if slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") }) {
		words = append(words, "--")
	}
	for _, arg := range args {
		words = append(words, terminal.Argument(arg))
	}
	return strings.Join(words, " ")
}
