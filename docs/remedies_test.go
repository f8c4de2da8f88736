package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// verbs lists the words with which a remedy begins. A remedy is the advice in a message, such as "raise the limit".
const verbs = `add|assign|begin|build|change|delete|end|finish|free|give|grant|install|leave out|let|lower|make sure|` +
	`move|name the|open|raise|reassign|remove|request|restart|run|send|set|[Ss]tart|stop|synchronize|` +
	`take|try|upgrade|use|wait|write`

// imperative matches the beginning of a clause that asks the reader to act. Its second
// group is the verb.
var imperative = regexp.MustCompile(`(^|[:;.?] |, (?:or |and |then )?)` +
	`(` + verbs + `|counter [a-z]+ --[a-z]+|kafka-[a-z-]+\.sh)(?: |$)`)

// notRemedies lists the beginnings of clauses that only look like remedies.
var notRemedies = []string{
	"send …", "open the page", "open transaction", "open for ",
	"make check: ", "make check-security: ", "make test-platform: ", "make test-platform needs", "make run printed",
	"make start-kafka? ", "make without arguments", "make bench-compare OLD=<commit>", "restart policy", "open packet",
	"use strict", "start - ", "Send likes'", "send likes: ", "wait for events:", "run %d: ", "wait for %d rows",
	"request %d by", "send bad record", "request counts: ", "write %s: %v", "open `/readyz`",
}

// attempt matches the beginning of an error message such as "write the journal: %w", which names a failed
// action and then its cause. Such a beginning is not a remedy.
var attempt = regexp.MustCompile(`^[^:]*: %w`)

// notMessages lists path prefixes. The strings in the matching files are documentation, not messages.
var notMessages = []string{"settings/table", "gateway/server/reference", "gateway/server/routes.go"}

// message is a text that a program may show to a user.
type message struct{ place, text string }

// remedies returns the indexes in a text at which remedies begin. A remedy is a clause of a message
// that asks the reader to do something about a problem.
func remedies(imperative *regexp.Regexp, text string) (all []int) {
	for _, m := range imperative.FindAllStringSubmatchIndex(text, -1) {
		begins := func(prefix string) bool { return strings.HasPrefix(text[m[4]:], prefix) }
		if (m[4] > 0 || !attempt.MatchString(text)) && !slices.ContainsFunc(notRemedies, begins) {
			all = append(all, m[4])
		}
	}
	return all
}

// TestRemedies checks remedies.md against the Go code. Each remedy in a message must have a row,
// each row must quote exactly one message, and every test named in a row must exist.
func TestRemedies(t *testing.T) {
	all := make(map[string][]message)
	for _, p := range packages(t) {
		all[p.Dir] = messages(t, p.Dir)
	}
	checkPage(t, "remedies.md", all, imperative)
}

// checkPage checks a page of remedies against the given messages, which are keyed by section title.
func checkPage(t *testing.T, page string, all map[string][]message, imperative *regexp.Regexp) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	rows := make(map[string][]string) // the quotes, by title
	for _, section := range strings.Split(string(text), "\n## ")[1:] {
		title, table, _ := strings.Cut(section, "\n")
		if _, known := all[title]; !known {
			t.Errorf("docs/%s has a section %s, but the page covers no package or file of that name", page, title)
		}
		for _, row := range regexp.MustCompile("(?m)^\\| `(.+)` \\| (.+) \\|$").FindAllStringSubmatch(table, -1) {
			rows[title] = append(rows[title], row[1])
			checkTests(t, page, title, row[2])
		}
	}
	for title, messages := range all {
		checkRows(t, page, title, rows[title], messages, imperative)
	}
}

// checkRows checks the quotes in a section against the messages of its package or file.
func checkRows(t *testing.T, page, section string, rows []string, all []message, imperative *regexp.Regexp) {
	quotes := make(map[string][]string) // by the text of their message
	for _, quote := range rows {
		texts := quoted(all, quote)
		if len(texts) != 1 {
			t.Errorf("%s has %d messages with %q, want 1: correct the row in docs/%s", section, len(texts), quote, page)
			continue
		}
		quotes[texts[0]] = append(quotes[texts[0]], quote)
	}
	for _, m := range all {
		for _, at := range remedies(imperative, m.text) {
			covers := func(quote string) bool { i := strings.Index(m.text, quote); return i <= at && at < i+len(quote) }
			if !slices.ContainsFunc(quotes[m.text], covers) {
				t.Errorf("%s: write a test that carries out the remedy %q, and add a row to docs/%s",
					m.place, m.text[at:], page)
			}
		}
	}
}

// quoted returns the distinct texts of the messages that contain the quote. If the quote equals the whole
// text of a message, quoted returns only that text.
func quoted(all []message, quote string) (texts []string) {
	for _, m := range all {
		if m.text == quote {
			return []string{quote}
		}
		if strings.Contains(m.text, quote) && !slices.Contains(texts, m.text) {
			texts = append(texts, m.text)
		}
	}
	return texts
}

// checkTests checks that the tests in a cell of the table exist. If the cell names a test without a folder,
// the test must be in dir, the folder of the message. A test outside Go is written as a link to its file.
// Instead of naming a test, a cell may give the reason why there is none.
func checkTests(t *testing.T, page, dir, cell string) {
	tests := regexp.MustCompile(`(?:([a-z/]+)\.)?(Test\w+)`).FindAllStringSubmatch(cell, -1)
	links := regexp.MustCompile(`\[([^]]+)]\(([^)]+)\)`).FindAllStringSubmatch(cell, -1)
	excused := strings.HasPrefix(cell, "No test can: ")
	if len(tests)+len(links) == 0 && !excused {
		t.Errorf("docs/%s names neither a test nor a reason in %q", page, cell)
	}
	for _, link := range links {
		if code, err := os.ReadFile(link[2]); err != nil || !strings.Contains(string(code), "('"+link[1]) {
			t.Errorf("docs/%s names the test %q, but %s has no such test", page, link[1], link[2])
		}
	}
	for _, test := range tests {
		in := dir
		if test[1] != "" {
			in = test[1]
		}
		files, _ := filepath.Glob(path.Join(root, in, "*_test.go"))
		declares := func(name string) bool {
			code, err := os.ReadFile(name)
			return err == nil && strings.Contains(string(code), "\nfunc "+test[2]+"(")
		}
		if !slices.ContainsFunc(files, declares) {
			t.Errorf("docs/%s names %s, but the folder %s has no such test", page, test[2], in)
		}
	}
}

// messages returns the strings in a package that have more than one word.
// It omits the help texts of commands, flags and metrics.
func messages(t *testing.T, dir string) (all []message) {
	files, _ := filepath.Glob(path.Join(root, dir, "*.go"))
	set := token.NewFileSet()
	for _, name := range files {
		excluded := func(prefix string) bool { return strings.HasPrefix(name, root+"/"+prefix) }
		if strings.HasSuffix(name, "_test.go") || slices.ContainsFunc(notMessages, excluded) {
			continue
		}
		file, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			text, is := literal(n)
			if is && strings.Contains(text, " ") {
				all = append(all, message{set.Position(n.Pos()).String(), text})
			}
			return !is && !isHelp(n)
		})
	}
	return all
}

// literal returns the text of a string literal, or of a concatenation that contains a string literal.
// Each operand that is not a string literal appears in the text as "…".
func literal(n ast.Node) (text string, is bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil && n.Kind == token.STRING
	case *ast.BinaryExpr:
		left, isLeft := literal(n.X)
		right, isRight := literal(n.Y)
		return left + right, n.Op == token.ADD && (isLeft || isRight)
	}
	return "…", false
}

// isHelp reports whether a node is the help of a command or a metric, or defines a flag.
func isHelp(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		key, ok := n.Key.(*ast.Ident)
		return ok && slices.Contains([]string{"Use", "Short", "Long", "Example", "Help"}, key.Name)
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		return ok && strings.HasSuffix(method.Sel.Name, "Var")
	}
	return false
}

// The search finds the remedies of a message, and does not mistake the name of a failed action for a remedy.
func TestRemediesAreFound(t *testing.T) {
	for text, want := range map[string]int{
		"read store: locked: stop it, or set COUNTER_DATA_DIR": 2,
		"start the brokers": 1,
		"start the broker on %s: %w: move that folder away": 1,
		"write the journal: %w":                             0,
	} {
		if got := len(remedies(imperative, text)); got != want {
			t.Errorf("%q has %d remedies, want %d", text, got, want)
		}
	}
}
