package main_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/http/problem"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

var release = flag.String("record", "", "record how the release in `FOLDER` answers testdata/replay/script.txt; "+
	"the folder is a checkout after make build")

const (
	replays      = "testdata/replay/"
	chapterStart = "\n== "
	// sameAs marks a chapter whose steps and results stand in another recording, as in "== list as in e56359cd".
	sameAs = " as in "
)

// chapter is a part of the script or of a recording that runs in a folder of its own.
type chapter struct {
	name  string
	steps []step
}

type step struct {
	text   string
	result object // as the release gave it; nil in the script
}

// Today's programs answer the requests, settings files and commands of each release as that release did: with the
// same status or exit code, and the same values. JSON may gain members.
func TestReplayOfEveryRelease(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	files, err := filepath.Glob(replays + "releases/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("recordings: %q, %v, want at least one", files, err)
	}
	_, _ = os.ReadDir("../counter") // so that Go's cache of test results notices a change of that program
	var distinct []chapter
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		chapters := readChapters(t, file)
		accept(t, name, chapters)
		for _, c := range chapters {
			// Most chapters are the same in several releases, and run under the name of only one.
			if !slices.ContainsFunc(distinct, func(d chapter) bool { return reflect.DeepEqual(c, d) }) {
				distinct = append(distinct, c)
				t.Run(name+"/"+c.name, c.check)
			}
		}
	}
}

func (c chapter) check(t *testing.T) {
	t.Parallel() // which limits their number: all chapters at once would starve the tests of other packages
	began := time.Now()
	faults := replay(t, c)
	if len(faults) > 0 && hourEnded(began) {
		faults = replay(t, c)
	}
	for _, fault := range faults {
		t.Error(fault)
	}
}

// hourEnded reports whether a full hour has come since an instant. The script's open windows close then.
func hourEnded(since time.Time) bool { return time.Now().Truncate(time.Hour).After(since) }

// replay runs a chapter with today's programs, and returns the differences.
func replay(t *testing.T, c chapter) (faults []string) {
	s := newSession(t, "..", program.Shared(t, "./standalone", "./counter"))
	for _, step := range c.steps {
		began := time.Now()
		fault := differ("", step.result, s.do(step.text))
		for fault != "" && reads(step.text) && len(faults) == 0 && time.Since(began) < 30*time.Second {
			time.Sleep(50 * time.Millisecond)
			fault = differ("", step.result, s.do(step.text))
		}
		if fault != "" {
			faults = append(faults, fmt.Sprintf("%.300s\n%.1000s", step.text, fault))
		}
	}
	return faults
}

// differ describes the first part of a recorded value that today's value lacks, or returns "".
func differ(path string, recorded, today any) string {
	switch want := recorded.(type) {
	case object:
		if got, is := today.(object); is && got["error"] == nil {
			for _, name := range slices.Backward(slices.Sorted(maps.Keys(want))) { // "status" before "body"
				if fault := differ(path+"."+name, want[name], got[name]); fault != "" {
					return fault
				}
			}
			return ""
		}
	case []any:
		if got, is := today.([]any); is && len(got) == len(want) {
			for i := range want {
				if fault := differ(fmt.Sprintf("%s[%d]", path, i), want[i], got[i]); fault != "" {
					return fault
				}
			}
			return ""
		}
	default:
		if recorded == today {
			return ""
		}
	}
	return fmt.Sprintf("result%s is %s, want %s", path, problem.Encode(today), problem.Encode(recorded))
}

var difference = regexp.MustCompile(
	`^releases: (.+)\nstep: (.+)\ntoday: (\{.*\})\nreason: .+\nupgrading: (.+)$`)

// versionOf returns the number of the release that was made from a commit.
func versionOf(t *testing.T, changelog, commit string) string {
	t.Helper()
	match := regexp.MustCompile(`\n## (\S+)\n\nReleased on \S+, from commit ` + commit).FindStringSubmatch(changelog)
	if match == nil {
		t.Fatalf("CHANGELOG.md has no release with the line \"Released on DATE, from commit %s.\"", commit)
	}
	return match[1]
}

// TestUpgrade, in chaos, finds the last release in the changelog.
func TestChangelogNumbersEveryRelease(t *testing.T) {
	files, err := os.ReadDir(replays + "releases")
	if err != nil {
		t.Fatal(err)
	}
	changelog := read(t, "../CHANGELOG.md")
	for _, file := range files {
		commit := strings.TrimSuffix(file.Name(), ".txt")
		if version := versionOf(t, changelog, commit); strings.Count(version, ".") < 2 {
			t.Errorf("the release %s has the heading %q, want a number such as 1.2.0", commit, version)
		}
	}
}

// accept changes the recorded results of a release as differences.txt says. It checks that each difference belongs
// to a step, and that the changelog tells the release's users of it.
func accept(t *testing.T, release string, chapters []chapter) {
	changelog := read(t, "../CHANGELOG.md")
	for _, entry := range strings.Split(strings.TrimSpace(read(t, replays+"differences.txt")), "\n\n")[1:] {
		d := difference.FindStringSubmatch(entry)
		if d == nil || !json.Valid([]byte(d[3])) {
			t.Fatalf("differences.txt: this entry lacks the form that the file describes:\n%s", entry)
		}
		releases, text, patch, phrase := strings.Fields(d[1]), d[2], decoded([]byte(d[3])), d[4]
		if !slices.Contains(releases, release) {
			continue
		}
		heading := "### Upgrading from " + versionOf(t, changelog, releases[len(releases)-1]) + "\n"
		_, section, _ := strings.Cut(changelog, heading)
		if section, _, _ = strings.Cut(section, "\n## "); !strings.Contains(section, phrase) {
			t.Errorf("CHANGELOG.md lacks %q under %s", phrase, heading)
		}
		used := false
		for _, c := range chapters {
			for _, step := range c.steps {
				if step.text == text {
					before := string(problem.Encode(step.result))
					used = string(problem.Encode(merge(step.result, patch))) != before
				}
			}
		}
		if !used {
			t.Errorf("differences.txt: this entry changes no result of %s:\n%s", release, entry)
		}
	}
}

// merge applies a JSON merge patch (RFC 7396), in place if the value is an object.
func merge(value, patch any) any {
	target, isObject := value.(object)
	changes, patches := patch.(object)
	if !isObject || !patches {
		return patch
	}
	for name, change := range changes {
		if target[name] = merge(target[name], change); change == nil {
			delete(target, name)
		}
	}
	return target
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// readChapters reads the script, or a recording, in which an indented result follows each step.
func readChapters(t *testing.T, file string) (chapters []chapter) {
	for line := range strings.SplitSeq(expand(t, read(t, file)), "\n") {
		switch last := len(chapters) - 1; {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(line, "== "):
			chapters = append(chapters, chapter{name: line[3:]})
		case line[0] == '\t':
			steps := chapters[last].steps
			steps[len(steps)-1].result = decoded([]byte(line)).(object)
		default:
			chapters[last].steps = append(chapters[last].steps, step{text: line})
		}
	}
	return chapters
}

// expand replaces each reference in a recording with the chapter that it names.
func expand(t *testing.T, recording string) string {
	chapters := strings.Split(recording, chapterStart)
	for i, text := range chapters {
		title, _, _ := strings.Cut(text, "\n")
		name, other, refers := strings.Cut(title, sameAs)
		if !refers {
			continue
		}
		_, rest, found := strings.Cut(read(t, replays+"releases/"+other+".txt"), chapterStart+name+"\n")
		if !found {
			t.Fatalf("the recording of %s lacks the chapter %s", other, name)
		}
		steps, _, _ := strings.Cut(rest, chapterStart)
		chapters[i] = name + "\n" + steps
	}
	return strings.Join(chapters, chapterStart)
}

// abridge replaces each chapter that another release has recorded in the same way with a reference.
func abridge(t *testing.T, release, recording string) string {
	chapters := strings.Split(recording, chapterStart)
	files, _ := filepath.Glob(replays + "releases/*.txt")
	for _, file := range files {
		other := strings.TrimSuffix(filepath.Base(file), ".txt")
		if other == release {
			continue // left by a run of the script that has failed
		}
		for text := range strings.SplitSeq(read(t, file), chapterStart) {
			title, _, _ := strings.Cut(text, "\n")
			if i := slices.Index(chapters, text); i >= 0 && !strings.Contains(title, sameAs) {
				chapters[i] = title + sameAs + other + "\n"
			}
		}
	}
	return strings.Join(chapters, chapterStart)
}

// TestRecordReplay writes the recording of a release, for scripts/release/record.sh.
func TestRecordReplay(t *testing.T) {
	if *release == "" {
		t.Skip("runs only with -record")
	}
	commit, err := exec.CommandContext(t.Context(), "git", "-C", *release, "rev-parse", "HEAD").Output()
	if err != nil {
		t.Fatal(err)
	}
	began, name := time.Now(), string(commit[:8])
	text := "# What the programs of " + name + " have answered. TestRecordReplay writes this file: do not edit it.\n"
	for _, c := range readChapters(t, replays+"script.txt") {
		text += record(t, c)
	}
	if hourEnded(began) {
		t.Fatal("windows have closed during the recording: try again")
	}
	if err := os.WriteFile(replays+"releases/"+name+".txt", []byte(abridge(t, name, text)), 0o644); err != nil {
		t.Fatal(err)
	}
}

var keptRefusal = regexp.MustCompile(`^(?:!(\d+) )?(.*)$`)

// record runs a chapter with a release's programs. It leaves out the steps that the release does not offer, and
// all after a failed start.
func record(t *testing.T, c chapter) string {
	s := newSession(t, *release, filepath.Join(*release, "dist"))
	text, settled := "", true
	for _, step := range c.steps {
		parts := keptRefusal.FindStringSubmatch(step.text)
		refusal, line := parts[1], parts[2]
		if file, is := strings.CutPrefix(line, "load @"); is {
			line = "load " + strconv.Quote(read(t, filepath.Join(*release, file)))
		}
		if reads(line) && !settled && s.places["{api}"] != "" {
			time.Sleep(7 * time.Second) // until the counts have arrived, and short windows have closed
		}
		settled = reads(line)
		result := s.do(line)
		code := fmt.Sprint(result["status"])
		if result["exit"] != nil {
			code = fmt.Sprint(result["exit"])
		}
		n, _ := strconv.Atoi(code) // 0 if the step has neither
		refused := n != 0 && n/100 != 2 && code != refusal
		if !refused && result["error"] == nil && result["type"] != "text/html" {
			text += fmt.Sprintf("%s\n\t%s\n", line, problem.Encode(result))
			continue
		}
		t.Logf("left out: %.100s: %.200s", line, problem.Encode(result))
		if strings.HasPrefix(line, "start") {
			return ""
		}
	}
	return chapterStart + c.name + "\n" + text
}
