package lint_test

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

var checkout = flag.String("record", "", "the absolute path of a release's checkout, for TestRecordRelease")

// The list of the oldest release is complete. Each later list names the release before it, and has only the changes.
const (
	oldest = "testdata/releases/e56359cd.txt"
	// lost marks a line of the oldest release that is no longer offered. CHANGELOG.md has the steps for these.
	lost = "lost: "
	// follows begins the first line of a later list, as in "after e56359cd".
	follows = "after "
	// dropped marks a line that only the release before has. It is still checked for that release.
	dropped = "- "
)

// recordedRelease is all that a release has offered.
type recordedRelease struct {
	name  string
	lines []string // sorted, and without marks
}

// recordedReleases returns the releases, oldest first.
func recordedReleases(t *testing.T) (releases []recordedRelease) {
	t.Helper()
	files, _ := filepath.Glob("testdata/releases/*.txt")
	byFirstLine := make(map[string]string)
	for _, file := range files {
		first, _, _ := strings.Cut(read(t, file), "\n")
		byFirstLine[first] = file
	}
	lines := make(map[string]bool)
	for file := oldest; file != ""; {
		for line := range strings.SplitSeq(strings.TrimSpace(read(t, file)), "\n") {
			switch {
			case strings.HasPrefix(line, follows):
			case strings.HasPrefix(line, dropped):
				delete(lines, strings.TrimPrefix(line, dropped))
			default:
				lines[strings.TrimPrefix(line, lost)] = true
			}
		}
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		releases = append(releases, recordedRelease{name: name, lines: slices.Sorted(maps.Keys(lines))})
		file = byFirstLine[follows+name]
	}
	if len(releases) < 3 || len(releases) != len(files) {
		t.Fatalf("%d of the lists %q follow each other, want all, and three or more", len(releases), files)
	}
	return releases
}

// TestNothingIsGone checks that this checkout offers all that each release has offered.
func TestNothingIsGone(t *testing.T) {
	race.SkipSlow(t)
	now := load(t, ".")
	marked := read(t, oldest)
	for i, release := range recordedReleases(t) {
		for _, line := range missing(release.lines, offered(t, root, now, release.lines)) {
			if i > 0 || !strings.Contains(marked, lost+line+"\n") {
				t.Errorf("%s: gone or changed: %s", release.name, line)
			}
		}
	}
	if t.Failed() {
		t.Log("What a release has offered works in every later one: add the new form, and keep the old one.")
	}
}

// TestRecordRelease writes the list of a release, for scripts/release/record.sh.
func TestRecordRelease(t *testing.T) {
	if *checkout == "" {
		t.Skip("needs -record")
	}
	name := git(t, *checkout, "rev-parse", "HEAD")[:8]
	earlier := recordedReleases(t)
	if i := slices.IndexFunc(earlier, func(r recordedRelease) bool { return r.name == name }); i >= 0 {
		earlier = earlier[:i] // a run of the script that has failed may have left the list
	}
	if len(earlier) == 0 {
		t.Fatalf("%s is the oldest release, whose list is not recorded again", name)
	}
	previous := earlier[len(earlier)-1]
	lines := offered(t, *checkout, load(t, *checkout), nil)
	list := []string{follows + previous.name}
	for _, line := range missing(previous.lines, lines) {
		list = append(list, dropped+line)
	}
	list = append(list, missing(lines, previous.lines)...)
	if err := os.WriteFile("testdata/releases/"+name+".txt", []byte(strings.Join(list, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

// offered returns what a checkout offers, sorted. Its metrics count under their old names, too.
func offered(t *testing.T, dir string, p program, release []string) []string {
	t.Helper()
	all := slices.Concat(p.goAPI(release), p.namesInCode(), namesInFiles(t, dir))
	if release != nil {
		relabel := oldMetricNames(t)
		for _, line := range all {
			if name, ok := strings.CutPrefix(line, "metric "); ok {
				all = append(all, "metric "+relabel(name))
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// oldMetricNames returns a function that applies deploy/prometheus/old-names.yml to a name, as Prometheus does.
func oldMetricNames(t *testing.T) func(string) string {
	rule := regexp.MustCompile(`(?m)^  - source_labels: \[__name__\]\n    target_label: __name__\n    regex: (.*)\n    replacement: (.*)$`)
	rules := rule.FindAllStringSubmatch(read(t, filepath.Join(root, "deploy/prometheus/old-names.yml")), -1)
	return func(name string) string {
		for _, r := range rules {
			name = regexp.MustCompile("^(?:"+r[1]+")$").ReplaceAllString(name, r[2])
		}
		return name
	}
}

// The lists lack the series of histograms, and the metrics of Kafka's clients, whose names a test in process checks.
func TestOldMetricNames(t *testing.T) {
	relabel := oldMetricNames(t)
	for name, want := range map[string]string{
		"likes_transaction_duration_seconds_bucket":       "counter_transaction_seconds_bucket",
		"likes_api_produce_duration_seconds_sum":          "counter_api_produce_seconds_sum",
		"likes_gateway_record_age_seconds_count":          "counter_gateway_record_age_seconds_count",
		"likes_kafka_produce_records_total":               "kafka_produce_records_total",
		"likes_kafka_request_duration_e2e_seconds_bucket": "kafka_request_duration_e2e_seconds_bucket",
		"go_goroutines": "go_goroutines",
	} {
		if got := relabel(name); got != want {
			t.Errorf("%s becomes %s, want %s", name, got, want)
		}
	}
	if strings.Contains(read(t, oldest), lost+"metric ") {
		t.Errorf("%s has lost a metric", oldest)
	}
}

func missing(release, now []string) []string {
	return slices.DeleteFunc(slices.Clone(release), func(line string) bool { return slices.Contains(now, line) })
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).Output()
	if err != nil {
		t.Fatalf("git %q: %v", args, err)
	}
	return string(out)
}
