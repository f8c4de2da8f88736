//go:build unix

package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// fileWriter is a command line that writes a file.
type fileWriter struct {
	command string // FILE stands for the file, FOLDER for its folder, and INPUT for the input
	name    string // of the file
	kind    string
	// input returns a file that the command reads, and which has so many likes.
	input func(likes int) string
	grows bool // the command adds to its file, so no older one is better
}

var fileWriters = []fileWriter{
	{command: "backup FILE", name: "a.gz", kind: "backup"},
	{command: "export --wait FILE", name: "a.csv", kind: "totals"},
	{command: "export --wait FILE", name: "a.jsonl.gz", kind: "totals"},
	{command: "export --pairs --wait FILE", name: "a.csv.gz", kind: "pairs"},
	{command: "export --pairs --wait FILE", name: "a.jsonl", kind: "pairs"},
	{command: "save-history FILE", name: "a.gz", kind: "history"},
	{command: "restore-history INPUT FOLDER", name: "restore.history.gz", kind: "history",
		input: func(likes int) string { return historyOf(1, likes) }},
	{command: "backfill --yes INPUT FILE", name: "a.gz", kind: "backfill",
		input: func(likes int) string { return fmt.Sprint("video,date,count\ncat,1999-03-01,", likes) }},
	{command: "unlike --yes --video VIDEO --save FILE", name: "a.csv", kind: "saved", grows: true},
}

// onlyRead has the other verbs that take a file.
var onlyRead = []string{"check-backup", "restore", "import"}

// ownFiles has the sources that write files whose names no user chooses.
var ownFiles = []string{"internal/nightly/nightly.go"}

func packed(text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.Write([]byte(text))
	w.Close()
	return out.String()
}

func historyOf(began, rows int) string {
	return packed(fmt.Sprintf("counter-history\t1\t%d\n00\t7b7d\n%s", began, strings.Repeat("01\t00\n", rows)))
}

func TestEveryVerbThatWritesAFileIsWalked(t *testing.T) {
	takesFile := regexp.MustCompile(`FILE|FOLDER|--\S+ string .*\bfile to\b`)
	for _, verb := range newRoot(new(console)).Commands() {
		uses := func(w fileWriter) bool { return strings.Fields(w.command)[0] == verb.Name() }
		if takesFile.MatchString(verb.Use+verb.Flags().FlagUsages()) &&
			!slices.ContainsFunc(fileWriters, uses) && !slices.Contains(onlyRead, verb.Name()) {
			t.Errorf("counter %s takes a file: add it to fileWriters or to onlyRead", verb.Name())
		}
	}
	writes := regexp.MustCompile(`\b(os\.(Create|WriteFile|OpenFile|Rename)|atomicfile\.(Create\w*|WriteJSON))\(`)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if writes.Match(source) && filepath.Dir(path) != "internal/outfile" && !slices.Contains(ownFiles, path) {
			t.Errorf("%s calls %s: use package outfile, or add it to ownFiles", path, writes.FindSubmatch(source)[1])
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// writing runs the commands of [fileWriters] in a site that has some likes.
type writing struct {
	pairSite
	likes   int
	history *string // what the gateway serves
	runs    int
}

// run lets a command write its file into a folder.
func (w *writing) run(v fileWriter, folder, option string) (status int, printed string) {
	input := ""
	if v.input != nil {
		input = writeFile(w.T, v.input(w.likes))
	}
	w.runs++
	video := fmt.Sprint("bot", w.runs)
	if v.grows {
		w.click(pairs.Like, video, "bot")
	}
	paths := strings.NewReplacer("FILE", filepath.Join(folder, v.name), "FOLDER", folder, "INPUT", input, "VIDEO", video)
	return w.execute(paths.Replace(v.command) + " " + option)
}

func (w *writing) writes(v fileWriter, folder, option string) (content string) {
	w.Helper()
	if status, printed := w.run(v, folder, option); status != exitGood {
		w.Fatalf("%s %s: status %d: %s", v.command, option, status, printed)
	}
	data, err := os.ReadFile(filepath.Join(folder, v.name))
	w.Must(err)
	return string(data)
}

func (w *writing) keeps(v fileWriter, folder, option, remedy string) {
	w.Helper()
	path := filepath.Join(folder, v.name)
	before, _ := os.ReadFile(path)
	status, printed := w.run(v, folder, option)
	after, _ := os.ReadFile(path)
	drafts, _ := filepath.Glob(filepath.Join(folder, "*.part"))
	if status != exitUnknown || !bytes.Equal(before, after) || !strings.Contains(printed, remedy) || drafts != nil {
		w.Errorf("%s %s has not spared %.40q: status %d, drafts %q: %s", v.command, option, before, status, drafts, printed)
	}
}

// inWriting runs a test in a site whose video dog has 40 viewers' likes.
func inWriting(t *testing.T, test func(*writing)) {
	history := historyOf(1, 40)
	admin := adminPort(t, func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(history)) })
	inPairSite(t, func(s pairSite) {
		s.likedBy("dog", 40)
		s.set(admin...)
		test(&writing{pairSite: s, likes: 40, history: &history})
	})
}

func TestNoVerbReplacesAFileOfAnotherKind(t *testing.T) {
	race.SkipSlow(t)
	inWriting(t, func(w *writing) {
		kinds := map[string]string{
			"notes\n": "notes", "\x89PNG\x00": "a picture", packed("user_id,post_id\n1,2\n"): "the site's table",
			`{"video":"cat","likes":5}`: "the site's table",
		}
		for _, v := range fileWriters {
			folder := w.TempDir()
			w.Must(os.WriteFile(filepath.Join(folder, v.name), nil, 0o600)) // as mktemp leaves it
			w.writes(v, folder, "")
			draft := filepath.Join(folder, v.name+".ABCD2345.part")
			w.Must(os.WriteFile(draft, nil, 0o600))
			kinds[w.writes(v, folder, "")] = v.kind
			if _, err := os.Stat(draft); err == nil {
				w.Errorf("%s leaves the draft of a killed run", v.command)
			}
		}
		for _, v := range fileWriters {
			option, folder := "--strict=false", w.TempDir()
			if v.grows {
				option = ""
			}
			path := filepath.Join(folder, v.name)
			for content, kind := range kinds {
				if kind != v.kind {
					w.Must(os.WriteFile(path, []byte(content), 0o600))
					w.keeps(v, folder, option, "move that one away")
				}
			}
			w.Must(os.Rename(path, path+".moved"))
			w.writes(v, folder, "")
		}
	})
}

func TestExportSparesATableWithItsColumns(t *testing.T) {
	race.SkipSlow(t)
	own := map[string]string{"totals": "video,total\nfox,5\n", "pairs": "viewer,video,time\nann,fox,\n"}
	inWriting(t, func(w *writing) {
		for _, v := range fileWriters {
			if table, ok := own[v.kind]; ok {
				folder := w.TempDir()
				w.Must(os.WriteFile(filepath.Join(folder, v.name), []byte(table), 0o600))
				w.keeps(v, folder, "", "no manifest")
				w.writes(v, folder, "--strict=false")
				w.writes(v, folder, "")
			}
		}
	})
}

func TestNoVerbReplacesABetterFile(t *testing.T) {
	race.SkipSlow(t)
	for name, lose := range map[string]func(*writing){
		"a great drop": func(w *writing) {
			w.works("erase dog")
			*w.history = historyOf(1, 3)
		},
		"a new beginning": func(w *writing) {
			w.loseAllData()
			w.likedBy("eel", 40)
			*w.history = historyOf(2, 40)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWriting(t, func(w *writing) {
				writers := slices.DeleteFunc(slices.Clone(fileWriters), func(v fileWriter) bool { return v.grows })
				var folders, contents []string
				for i, v := range writers {
					folders = append(folders, w.TempDir())
					contents = append(contents, w.writes(v, folders[i], ""))
				}
				lose(w)
				w.likes = 3
				for i, v := range writers {
					w.keeps(v, folders[i], "", "--strict=false")
					if w.writes(v, folders[i], "--strict=false") == contents[i] {
						w.Errorf("%s --strict=false has left the old file", v.command)
					}
				}
			})
		})
	}
}
