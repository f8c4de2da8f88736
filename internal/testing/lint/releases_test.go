package lint_test

import (
	"flag"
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

const (
	// lost marks a line of the oldest release that is no longer offered. CHANGELOG.md has the steps for these.
	lost   = "lost: "
	oldest = "testdata/releases/e56359cd.txt"
)

// TestNothingIsGone checks that this checkout offers all that each release has offered.
func TestNothingIsGone(t *testing.T) {
	race.SkipShort(t)
	releases, _ := filepath.Glob("testdata/releases/*.txt")
	if len(releases) < 3 {
		t.Fatalf("the recorded releases are %q, want three or more", releases)
	}
	now := load(t, ".")
	for _, name := range releases {
		text := read(t, name)
		release := strings.Split(strings.TrimSpace(strings.ReplaceAll(text, lost, "")), "\n")
		for _, line := range missing(release, offered(t, root, now, release)) {
			if filepath.ToSlash(name) != oldest || !strings.Contains(text, lost+line+"\n") {
				t.Errorf("%s: gone or changed: %s", filepath.Base(name), line)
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
	name := "testdata/releases/" + git(t, *checkout, "rev-parse", "HEAD")[:8] + ".txt"
	release := offered(t, *checkout, load(t, *checkout), nil)
	if name == oldest {
		for _, line := range missing(release, offered(t, root, load(t, "."), release)) {
			release[slices.Index(release, line)] = lost + line
		}
	}
	if err := os.WriteFile(name, []byte(strings.Join(release, "\n")+"\n"), 0o644); err != nil {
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
