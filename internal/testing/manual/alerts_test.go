package manual_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
)

// TestAlertsFire runs the tests of the alerts with promtool.
func TestAlertsFire(t *testing.T) {
	race.SkipShort(t)
	cmd := exec.CommandContext(t.Context(), tool.Promtool(t), "test", "rules", "rules_test.yml")
	cmd.Dir = filepath.Join(root, "deploy", "prometheus")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool test rules: %v\n%s", err, out)
	}
}

// Each paging alert has a link, and each link leads to a section that names the alert.
func TestAlertsLinkToTheirRemedies(t *testing.T) {
	rules, err := os.ReadFile(root + "/deploy/prometheus/rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	runbook := regexp.MustCompile(`runbook_url: '\{\{ \$externalLabels\.likes_repository \}\}(.*)#(.*)'`)
	for _, rule := range strings.Split(string(rules), "- alert: ")[1:] {
		name, _, _ := strings.Cut(rule, "\n")
		match := runbook.FindStringSubmatch(rule)
		if match == nil {
			if strings.Contains(rule, "severity: page") {
				t.Errorf("the paging alert %s lacks a line that matches %s", name, runbook)
			}
			continue
		}
		if !strings.Contains(sectionAt(t, match[1], match[2]), "`"+name+"`") {
			t.Errorf("%s links to %s#%s, which does not name that alert", name, match[1], match[2])
		}
	}
}

func TestManualNamesEveryAlert(t *testing.T) {
	tables := sectionAt(t, "docs/monitoring.md", "alerts")
	paging, others, _ := strings.Cut(tables, "The severity `ticket`")
	for _, rule := range strings.Split(readText(t, "deploy/prometheus/rules.yml"), "- alert: ")[1:] {
		name, _, _ := strings.Cut(rule, "\n")
		table := others
		if strings.Contains(rule, "severity: page") {
			table = paging
		}
		if !strings.Contains(table, "`"+name+"`") {
			t.Errorf("docs/monitoring.md lacks %s in the table of its severity", name)
		}
	}
}

// sectionAt returns the text between a page's anchor and the next heading.
func sectionAt(t *testing.T, page, anchor string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	i := slices.Index(anchors(string(text)), anchor)
	if i < 0 {
		t.Fatalf("%s lacks the heading %s", page, anchor)
	}
	return heading.Split(fenced.ReplaceAllString(string(text), ""), -1)[i+1]
}
