package docs_test

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// otherImperative is like the pattern imperative, but for messages outside Go. Such messages may be whole sentences,
// and their remedies often name only a command or a variable.
var otherImperative = regexp.MustCompile(`(^|[:;.?] |, (?:or |and |then )?|; then | or |["'>(` + "`" + `])` +
	`((?i:` + verbs + `|bring|choose|commit|compile|follow|keep|load|name|press|type|unset|update)(?: |$)|` +
	`did you mean|make [a-z$]|apt-get install|docker compose up|with STORE=|(?:STORE|RUNNER)=[a-z]+(?: [a-z]|")|` +
	`--param )`)

// languages lists the kinds of files that contain messages. A kind is recognized by the suffix of the file name.
// The first group of the kind's pattern matches the part of a line that holds a message.
var languages = []struct {
	suffixes []string
	line     *regexp.Regexp
}{
	{[]string{".sh", "Makefile", "/run"},
		regexp.MustCompile(`(?:\b(?:die|say|echo|printf|need \w+) |\b(?:remedy|install|why)=)(["'].*)`)},
	{[]string{".yml", ".yaml"}, regexp.MustCompile(`^\s*(?:remedy|summary|AlarmDescription): (.*)`)},
	// This pattern matches a string, the text of an element, or a line of text within an element.
	{[]string{".js", ".mjs", ".ts", ".tsx", ".html"}, regexp.MustCompile("(['\"`].*|>[A-Z].*|[A-Z][a-z]* [a-z]+.*)")},
}

// notScanned matches tests, built files, and files that are generated from other files.
var notScanned = regexp.MustCompile(`[_.]test\.|^web/(dist|browser|test)/|^deploy/kubernetes/monitoring/rules.yaml$`)

// comment matches the beginning of a comment or an import.
var comment = regexp.MustCompile(`^\s*(#|//|/\*|\*[ /]|<!--|\{/\*|import )|\s(//|#) `)

// TestRemediesOutsideGo is like TestRemedies, for alerts, scripts and the web page.
func TestRemediesOutsideGo(t *testing.T) {
	checkPage(t, "remedies-outside-go.md", otherMessages(t), otherImperative)
}

// otherMessages returns the messages outside Go, by file.
func otherMessages(t *testing.T) map[string][]message {
	list := exec.CommandContext(t.Context(), "find", ".", "(", "-name", "node_modules", "-o", "-name", ".git",
		"-o", "-name", ".aws-sam", "-o", "-name", ".serverless",
		"-o", "-path", "./dist", "-o", "-path", "./data", ")", "-prune", "-o", "-type", "f", "-print")
	list.Dir = root
	names, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string][]message)
	for name := range strings.Lines(string(names)) {
		name = path.Clean(strings.TrimSpace(name))
		if notScanned.MatchString(name) || patternOf(name) == nil {
			continue
		}
		text, err := os.ReadFile(path.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		all[name] = messagesIn(name, string(text))
	}
	return all
}

// patternOf returns the pattern that finds messages in a file, or nil if there is none.
func patternOf(name string) *regexp.Regexp {
	for _, l := range languages {
		if slices.ContainsFunc(l.suffixes, func(suffix string) bool { return strings.HasSuffix(name, suffix) }) {
			return l.line
		}
	}
	return nil
}

func messagesIn(name, text string) (all []message) {
	for i, line := range strings.Split(text, "\n") {
		if m := patternOf(name).FindStringSubmatch(comment.Split(line, 2)[0]); m != nil {
			all = append(all, message{fmt.Sprintf("%s:%d", name, i+1), m[1]})
		}
	}
	return all
}

// The search finds remedies in each language, and ignores comments and code.
func TestRemediesOutsideGoAreFound(t *testing.T) {
	for _, tc := range []struct {
		file, line string
		want       int
	}{
		{"a.sh", `free || die "the port is in use: stop that, or choose another"`, 2},
		{"a.sh", `# die "it runs: stop it"`, 0},
		{"a.sh", `  *) die "Node.js is too old: install a newer one" ;;`, 1},
		{"a.sh", `set -e; make build`, 0},
		{"Makefile", "\t@echo 'nothing is built: make build'", 1},
		{"rules.yml", `  remedy: 'No count is lost. Start the processors.'`, 1},
		{"a.ts", "throw new Error(`${id} is too long: use another id`)", 1},
		{"a.tsx", `  It has failed. <a href={url}>Load the page again</a>`, 1},
		{"a.ts", `const x = 1 // 'too early: try again'`, 0},
	} {
		got := 0
		for _, m := range messagesIn(tc.file, tc.line) {
			got += len(remedies(otherImperative, m.text))
		}
		if got != tc.want {
			t.Errorf("%s: %q has %d remedies, want %d", tc.file, tc.line, got, tc.want)
		}
	}
}
