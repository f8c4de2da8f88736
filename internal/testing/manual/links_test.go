package manual_test

import (
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"distributed-counter/internal/testing/race"
)

const root = "../../.."

var (
	fenced   = regexp.MustCompile("(?ms)^[ \t]*```.*?^[ \t]*```")
	codeSpan = regexp.MustCompile("`[^`\n]*`")
	// link matches [text](target), [label]: target, and the attributes href and src.
	link    = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]^]+\]: +|\b(?:href|src)=")([^\s)"]+)`)
	scheme  = regexp.MustCompile(`^[a-z]+:|^//`)
	heading = regexp.MustCompile(`(?m)^#+ +(.*)`)
	// notInAnchor matches what is dropped from a heading to form its anchor.
	notInAnchor = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
	// mention matches a page's name in code, but not the tail of another project's URL.
	mention = regexp.MustCompile(`(?:^|[^\w/]|\.\./)(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
)

func TestLinks(t *testing.T) {
	race.SkipDetector(t)
	for _, problem := range brokenLinks(t, os.DirFS(root)) {
		t.Error(problem)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"README.md": "[a](docs/a.md#the-max_age-setting) [b](docs/a.md#twice-1) [c](docs/) [d](https://example.com/x)\n" +
			"`[e](code.md)` ![f](gone.png) [g](docs/a.md#comment) [h](#top)\n\n[i]: gone.md\n",
		"docs/a.md": "# The `max_age` setting!\n## Twice\n## Twice\n```\n# comment\n[j](code.md)\n```\n[k](../README.md) [l](#twice)",
		"main.go":   "// See docs/a.md, docs/b.md, and https://example.com/docs/c.md.",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	want := []string{
		"README.md: gone.png: no such file",
		"README.md: docs/a.md#comment: no such heading",
		"README.md: #top: no such heading",
		"README.md: gone.md: no such file",
		"main.go: docs/b.md: no such file",
	}
	if got := brokenLinks(t, files); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// brokenLinks returns a line for each relative link in a Markdown file, and each page that
// another file names, that leads nowhere.
func brokenLinks(t *testing.T, files fs.FS) (broken []string) {
	t.Helper()
	unwritten := []string{".git", ".aws-sam", ".serverless", "node_modules", "dist", "data"}
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(unwritten, entry.Name()):
			return fs.SkipDir
		case name == "standalone/testdata/replay/answers.txt": // it records a release, with that release's pages
			return nil
		case !entry.Type().IsRegular() || name == "internal/testing/manual/links_test.go":
			return nil
		}
		text, err := fs.ReadFile(files, name)
		for _, target := range targets(name, string(text)) {
			if problem := follow(files, name, target); problem != "" {
				broken = append(broken, name+": "+target+": "+problem)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return broken
}

// targets returns the places in the repository to which a file refers.
func targets(name, text string) (all []string) {
	pattern := mention
	if path.Ext(name) == ".md" {
		pattern, text = link, codeSpan.ReplaceAllString(fenced.ReplaceAllString(text, ""), "")
	} else if !strings.Contains(text, "docs/") {
		return nil
	}
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		if !scheme.MatchString(match[1]) {
			all = append(all, match[1])
		}
	}
	return all
}

// follow returns what is wrong with a target, or "". Pages link from their own folder, code from the root.
func follow(files fs.FS, from, target string) string {
	u, err := url.Parse(target)
	if err != nil {
		return err.Error()
	}
	name := u.Path
	if name == "" {
		name = from
	} else if path.Ext(from) == ".md" {
		name = path.Join(path.Dir(from), name)
	}
	if _, err := fs.Stat(files, name); err != nil {
		return "no such file"
	}
	if u.Fragment == "" || path.Ext(name) != ".md" {
		return ""
	}
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err.Error()
	}
	if !slices.Contains(anchors(string(text)), u.Fragment) {
		return "no such heading"
	}
	return ""
}

// anchors returns the anchors that GitHub and GitLab give to a page's headings.
func anchors(page string) (all []string) {
	seen := make(map[string]int)
	for _, match := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(page, ""), -1) {
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor += "-" + strconv.Itoa(seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}
