package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

// glossary returns the words in the first column of a table in glossary.md. It reads
// the table under the given heading, or the first table if heading is empty.
func glossary(t *testing.T, heading string) []string {
	t.Helper()
	text, err := os.ReadFile("glossary.md")
	if err != nil {
		t.Fatal(err)
	}
	page := string(text)
	if heading != "" {
		var found bool
		if _, page, found = strings.Cut(page, "\n## "+heading+"\n"); !found {
			t.Fatalf("docs/glossary.md has no section %q", heading)
		}
	}
	page, _, _ = strings.Cut(page, "\n## ")
	var words []string
	for _, row := range regexp.MustCompile(`(?m)^\| ([^|]+) \|`).FindAllStringSubmatch(page, -1) {
		for _, word := range strings.Split(row[1], ",") {
			if word = strings.TrimSpace(word); word != "word" && word != "not any more" {
				words = append(words, word)
			}
		}
	}
	if len(words) == 0 {
		t.Fatalf("docs/glossary.md: no words under %q", heading)
	}
	return words
}

// goText returns all Go code outside of docs as one text in lower case. The lines of
// each comment are joined, so that a phrase is found even if it spans two lines.
func goText(t *testing.T) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			switch d.Name() {
			case "node_modules", "dist", "data", ".git", "docs":
				return fs.SkipDir
			}
			return nil
		}
		if filepath.Ext(path) != ".go" {
			return nil
		}
		text, err := os.ReadFile(path)
		b.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	joined := regexp.MustCompile(`\n\s*//`).ReplaceAllString(b.String(), "")
	return strings.ToLower(regexp.MustCompile(`\s+`).ReplaceAllString(joined, " "))
}

// find returns the index of a word or its plural in a text, or -1 if there is none.
// The text must be in lower case.
func find(text, word string) int {
	word = strings.ToLower(word)
	ends := func(s string) bool { return s == "" || !isLetter(s[0]) }
	for at := 0; ; at++ {
		i := strings.Index(text[at:], word)
		if i < 0 {
			return -1
		}
		at += i
		rest := text[at+len(word):]
		if (at == 0 || !isLetter(text[at-1])) && (ends(rest) || ends(strings.TrimPrefix(rest, "s")) || ends(strings.TrimPrefix(rest, "es"))) {
			return at
		}
	}
}

// isLetter reports whether c can be part of an identifier in lower case.
func isLetter(c byte) bool { return c == '_' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' }

// TestGlossary checks the glossary against the code: the code must use every
// word that the glossary defines, and must not use a retired word.
func TestGlossary(t *testing.T) {
	code := goText(t)
	for _, w := range glossary(t, "") {
		if find(code, w) < 0 {
			t.Errorf("the glossary defines %q, which no Go file uses", w)
		}
	}
	for _, w := range glossary(t, "Retired") {
		if at := find(code, w); at >= 0 {
			t.Errorf("%q is retired, and is still in use: …%s…", w, code[max(0, at-60):min(len(code), at+len(w)+60)])
		}
	}
}

// TestCommentsAreShort checks that every line of a comment fits into an editor
// that is half as wide as the screen.
func TestCommentsAreShort(t *testing.T) {
	const longest = 120
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == "node_modules" || d.Name() == "dist" || d.Name() == "data" || d.Name() == ".git") {
			return fs.SkipDir
		}
		if filepath.Ext(path) != ".go" {
			return nil
		}
		text, err := os.ReadFile(path)
		for i, line := range strings.Split(string(text), "\n") {
			if comment := strings.TrimLeft(line, "\t"); strings.HasPrefix(comment, "//") && utf8.RuneCountInString(line) > longest {
				t.Errorf("%s:%d: a comment of more than %d characters", path, i+1, longest)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
