package main_test

import (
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

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

var release = flag.String("record", "", "record how the release in `FOLDER` answers testdata/replay/script.txt; "+
	"the folder is a checkout after make build")

const (
	script  = "testdata/replay/script.txt"
	answers = "testdata/replay/answers.txt"
)

// answersHeader begins the recording. Its argument is the release's commit.
const answersHeader = `# What the programs of %s have answered to script.txt. TestRecordReplay writes this file.
#
# Never change a step or its result. If today's programs differ on purpose, give CHANGELOG.md an upgrade step. Then add
# a comment with the reason below the result, and below that comment one of these lines, or both:
#
#   instead: STEP    runs in the place of the step, as after following the changelog
#   today: JSON      changes the expected result, as a merge patch (RFC 7396); null leaves a member unchecked
`

// chapter is a part of the script or of the recording that runs in a folder of its own.
type chapter struct {
	name  string
	steps []step
}

type step struct {
	text   string
	result object // as the release gave it; nil in the script
}

// Today's programs answer the requests, settings files and commands of the last release as that release did: with the
// same status or exit code, and the same values. JSON may gain members.
func TestReplayOfLastRelease(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	_, _ = os.ReadDir("../counter") // so that Go's cache of test results notices a change of that program
	for _, c := range readChapters(t, answers) {
		t.Run(c.name, c.check)
	}
}

func TestLastReleaseIsRecorded(t *testing.T) {
	last := regexp.MustCompile(`\nReleased on \S+, from commit (\w+)`).FindStringSubmatch(read(t, "../CHANGELOG.md"))
	if last == nil {
		t.Fatal(`CHANGELOG.md has no line "Released on DATE, from commit HASH."`)
	}
	if !strings.HasPrefix(read(t, answers), fmt.Sprintf(answersHeader, last[1])) {
		t.Errorf("%s is not of the last release: run scripts/release/record.sh %s", answers, last[1])
	}
	if len(readChapters(t, answers)) == 0 {
		t.Errorf("%s has no chapters", answers)
	}
}

func TestStatedDifferencesApply(t *testing.T) {
	file := filepath.Join(t.TempDir(), "answers.txt")
	const text = `== chapter
counter old
	{"exit":0,"output":{"kept":"a","changed":"b","gone":"c"}}
# The reason.
instead: counter new
today: {"output":{"changed":"d","gone":null}}
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	want := []step{{"counter new", jsonObject(t, `{"exit":0,"output":{"kept":"a","changed":"d"}}`)}}
	if got := readChapters(t, file)[0].steps; !reflect.DeepEqual(got, want) {
		t.Errorf("the steps are %v, want %v", got, want)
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
	return fmt.Sprintf("result%s is %s, want %s", path, respond.Encode(today), respond.Encode(recorded))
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

// readChapters reads the script, or the recording, in which an indented result follows each step. It applies the
// differences that [answersHeader] describes.
func readChapters(t *testing.T, file string) (chapters []chapter) {
	var last *step
	explained := false
	for line := range strings.SplitSeq(read(t, file), "\n") {
		kind, rest, _ := strings.Cut(line, " ")
		if (kind == "instead:" || kind == "today:") && !explained {
			t.Fatalf("%s: this line needs a comment with its reason above it: %s", file, line)
		}
		switch {
		case line == "":
		case line[0] == '#':
			explained = true
		case line[0] == '\t':
			last.result, explained = jsonObject(t, line), false
		case kind == "==":
			chapters = append(chapters, chapter{name: rest})
		case kind == "instead:":
			last.text = rest
		case kind == "today:":
			merge(last.result, jsonObject(t, rest))
		default:
			c := &chapters[len(chapters)-1]
			c.steps = append(c.steps, step{text: line})
			last = &c.steps[len(c.steps)-1]
		}
	}
	return chapters
}

func jsonObject(t *testing.T, text string) object {
	t.Helper()
	value, ok := decoded([]byte(text)).(object)
	if !ok {
		t.Fatalf("this is no JSON object: %s", text)
	}
	return value
}

// TestRecordReplay replaces the recording with that of a release, for scripts/release/record.sh.
func TestRecordReplay(t *testing.T) {
	if *release == "" {
		t.Skip("runs only with -record")
	}
	commit, err := exec.CommandContext(t.Context(), "git", "-C", *release, "rev-parse", "HEAD").Output()
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	text := fmt.Sprintf(answersHeader, commit[:8])
	for _, c := range readChapters(t, script) {
		text += record(t, c)
	}
	if hourEnded(began) {
		t.Fatal("windows have closed during the recording: try again")
	}
	if err := os.WriteFile(answers, []byte(text), 0o644); err != nil {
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
			text += fmt.Sprintf("%s\n\t%s\n", line, respond.Encode(result))
			continue
		}
		t.Logf("left out: %.100s: %.200s", line, respond.Encode(result))
		if strings.HasPrefix(line, "start") {
			return ""
		}
	}
	return "\n== " + c.name + "\n" + text
}
