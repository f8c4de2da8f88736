package main

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

var rewrite = flag.Bool("rewrite", false, "rewrite docs/reference/verbs.md")

const (
	verbsFile    = "../docs/reference/verbs.md"
	writeVerbs   = "go test ./counter -run VerbsPage -rewrite"
	verbsColumns = 100
)

var (
	pageInHelp = regexp.MustCompile(`docs/([\w/-]+\.md(#[\w-]+)?)`)
	// codeInHelp matches flags, and names with an underscore.
	codeInHelp = regexp.MustCompile(`\B--[a-z][a-z-]*|\b[A-Za-z]+(_[A-Za-z]+)+\b`)
)

// helpAsMarkdown returns the description, the examples and the flags of a command.
func helpAsMarkdown(cmd *cobra.Command) string {
	var text strings.Builder
	for paragraph := range strings.SplitSeq(strings.TrimSpace(cmd.Long), "\n\n") {
		if strings.HasPrefix(paragraph, "  ") {
			fmt.Fprintf(&text, "\n```\n%s\n```\n", paragraph)
			continue
		}
		paragraph = codeInHelp.ReplaceAllString(paragraph, "`$0`")
		fmt.Fprintf(&text, "\n%s\n", pageInHelp.ReplaceAllString(paragraph, "[$0](../$1)"))
	}
	if cmd.HasExample() {
		fmt.Fprintf(&text, "\nExamples:\n\n```\n%s\n```\n", cmd.Example)
	}
	cmd.Flags().MarkHidden("help")
	if cmd.HasAvailableLocalFlags() {
		fmt.Fprintf(&text, "\nFlags:\n\n```\n%s```\n", cmd.LocalFlags().FlagUsagesWrapped(verbsColumns))
	}
	return text.String()
}

// verbsPage returns the text of docs/reference/verbs.md.
func verbsPage() string {
	root := newRoot(&console{})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()

	var contents, sections strings.Builder
	byName := func(a, b *cobra.Command) int { return strings.Compare(a.Name(), b.Name()) }
	for _, verb := range slices.SortedFunc(slices.Values(root.Commands()), byName) {
		if verb.Hidden {
			continue
		}
		fmt.Fprintf(&contents, "| [`%s`](#%[1]s) | %s |\n", verb.Name(), verb.Short)
		fmt.Fprintf(&sections, "\n## %s\n\n    counter %s\n%s", verb.Name(), verb.Use, helpAsMarkdown(verb))
	}
	return "# The verbs of `counter`\n\nThis page is written from the command's help by `" + writeVerbs + "`.\n" +
		helpAsMarkdown(root) + "\n| verb | purpose |\n|---|---|\n" + contents.String() + sections.String()
}

func TestVerbsPageIsUpToDate(t *testing.T) {
	want := verbsPage()
	if *rewrite {
		if err := os.WriteFile(verbsFile, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if fromManual(t, "reference/verbs.md") != want {
		t.Errorf("%s is out of date: run %s", verbsFile, writeVerbs)
	}
}
