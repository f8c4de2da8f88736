package stack_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"distributed-counter/internal/process"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// deploy is the folder with the alerts and the dashboards.
const deploy = "../../deploy"

// fleetLabels are the labels of targets by which the alerts tell fleets apart.
const fleetLabels = "cluster, env, environment, fleet, job, namespace"

// TestMonitoring checks the alerts for Prometheus and the dashboards for Grafana
// against a running stack that has counted a like. Every metric and label in an alert or a
// dashboard must exist. Each panel must have data, with two exceptions: panels that define a
// text for missing data, and panels that look back a week. The panels' queries are evaluated
// only if promtool is installed, or if the environment variable PROMTOOL holds its path.
func TestMonitoring(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir())
	p, err := process.Start(s, fleettest.Warnings(t))
	if err != nil {
		t.Fatal(err)
	}
	cfg := stacktest.InMemory()
	cfg.Process = p
	place, _ := stacktest.Start(t, s, fleettest.Warnings(t), cfg)
	like(t, place, "cat")

	queries := panels(t)
	m := gather(t, p.Registry, queries)
	m.labels["likes_sql_lag_seconds"] = nil                  // counter-sql is no part of a stack, and its own tests read this metric
	m.labels["likes_api_kafka_up"] = nil                     // likewise for an API that is a program of its own
	for _, name := range []string{"available", "capacity"} { // Kubernetes has these
		m.labels["kubelet_volume_stats_"+name+"_bytes"] = []string{"persistentvolumeclaim"}
	}
	rules, err := os.ReadFile(filepath.Join(deploy, "prometheus", "rules.yml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range regexp.MustCompile(`expr: (.*)(?:\n .*)*?\n +summary: (.*)`).FindAllStringSubmatch(string(rules), -1) {
		m.check(t, rule[1], regexp.MustCompile(`\$labels\.(\w+)`).FindAllStringSubmatch(rule[2], -1))
	}
	for _, q := range queries {
		m.check(t, q.Expr, regexp.MustCompile(`\{\{(\w+)\}\}`).FindAllStringSubmatch(q.LegendFormat, -1))
	}
	evaluate(t, m, queries)
}

// query is one of a panel's queries.
type query struct {
	Expr, LegendFormat string
	empty              bool // whether no data is expected, because the query shows only problems or looks back a week
}

// The variable "fixed" replaces Grafana's variables with constants. It also removes "offset -1h",
// because that offset looks into the future, for which promtool has no data.
var fixed = strings.NewReplacer("$__rate_interval", "1m", "$__range", "4m", " offset -1h", "")

func panels(t *testing.T) (all []query) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(deploy, "grafana", "dashboards", "*.json"))
	if err != nil || len(files) == 0 {
		t.Fatal("no dashboards:", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var dashboard struct {
			Panels []struct {
				Targets     []query
				FieldConfig struct{ Defaults struct{ NoValue string } }
			}
		}
		if err := json.Unmarshal(text, &dashboard); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, p := range dashboard.Panels {
			for _, q := range p.Targets {
				q.Expr = fixed.Replace(q.Expr)
				q.empty = p.FieldConfig.Defaults.NoValue != "" || strings.Contains(q.Expr, "offset 1w")
				all = append(all, q)
			}
		}
	}
	return all
}

// metrics holds the metrics of a stack.
type metrics struct {
	labels   map[string][]string // label names by metric name, including metrics that have no value yet
	families map[string]*dto.MetricFamily
}

// selector matches a metric in a query, with its conditions.
var selector = regexp.MustCompile(`\b((?:likes|kafka|kubelet|process|go)_\w+)(?:\{([^}]*)\})?`)

// gather waits until each histogram that the queries use has a value, and then returns the metrics.
func gather(t *testing.T, r *prometheus.Registry, queries []query) metrics {
	t.Helper()
	m := metrics{labels: make(map[string][]string), families: make(map[string]*dto.MetricFamily)}
	descriptions := make(chan *prometheus.Desc)
	go func() {
		r.Describe(descriptions)
		close(descriptions)
	}()
	fields := regexp.MustCompile(`fqName: "(\w+)".*constLabels: \{(.*)\}, variableLabels: \{([^}]*)\}`)
	for d := range descriptions {
		f := fields.FindStringSubmatch(d.String())
		m.labels[f[1]] = append(strings.Split(f[3], ","), regexp.MustCompile(`\w+`).FindAllString(f[2], -1)...)
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		families, err := r.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			m.families[f.GetName()] = f
			labels := []string{}
			for _, l := range f.Metric[0].Label {
				labels = append(labels, l.GetName())
			}
			m.labels[f.GetName()] = labels
		}
		missing := slices.IndexFunc(queries, func(q query) bool {
			name, found := strings.CutSuffix(selector.FindStringSubmatch(q.Expr)[1], "_bucket")
			return found && (m.families[name] == nil || m.families[name].Metric[0].Histogram.GetSampleCount() == 0)
		})
		if missing < 0 {
			return m
		}
		if time.Now().After(end) {
			t.Fatalf("the histogram has no value after a minute: %s", queries[missing].Expr)
		}
	}
}

// family returns the name of a metric without the suffix that a histogram adds.
func (m metrics) family(name string) string {
	for _, suffix := range []string{"_bucket", "_sum", "_count"} {
		if base, found := strings.CutSuffix(name, suffix); found && m.labels[base] != nil {
			return base
		}
	}
	return name
}

// check fails the test if a query uses a metric or a label that does not exist.
func (m metrics) check(t *testing.T, expr string, shown [][]string) {
	t.Helper()
	known := append([]string{"instance", "le"}, strings.Split(fleetLabels, ", ")...)
	for _, s := range selector.FindAllStringSubmatch(expr, -1) {
		name := m.family(s[1])
		labels, exists := m.labels[name]
		if !exists {
			t.Errorf("no program has the metric %s, in %s", s[1], expr)
			continue
		}
		known = append(known, labels...)
		for _, c := range regexp.MustCompile(`(\w+)(!?=~?)"([^"]*)"`).FindAllStringSubmatch(s[2], -1) {
			if !slices.Contains(labels, c[1]) {
				t.Errorf("%s has no label %s, in %s", name, c[1], expr)
			} else if c[2] == "=" && c[1] != "code" && !m.has(name, c[1], c[3]) {
				t.Errorf("the metric %s has no series with the label %s=%q, in the query %s", name, c[1], c[3], expr)
			}
		}
	}
	for _, by := range regexp.MustCompile(`(?:by|on) \(([^)]*)\)`).FindAllStringSubmatch(expr, -1) {
		for label := range strings.SplitSeq(by[1], ", ") {
			shown = append(shown, []string{"", label})
		}
	}
	for _, label := range shown {
		if !slices.Contains(known, label[1]) {
			t.Errorf("no metric has the label %s, in %s", label[1], expr)
		}
	}
}

func (m metrics) has(name, label, value string) bool {
	return slices.ContainsFunc(m.families[name].GetMetric(), func(one *dto.Metric) bool {
		return slices.ContainsFunc(one.Label, func(l *dto.LabelPair) bool { return l.GetName() == label && l.GetValue() == value })
	})
}

// evaluate runs the queries in promtool, on ten minutes of made-up data. In that data, each
// counter grows by its present value every 15 seconds, and gauges do not change.
func evaluate(t *testing.T, m metrics, queries []query) {
	t.Helper()
	promtool := tool.Promtool(t)
	type object = map[string]any
	var series, tests []object
	add := func(name string, labels []*dto.LabelPair, format string, v float64, more ...string) {
		all := append([]string{`instance="a"`, `job="b"`}, more...)
		for _, l := range labels {
			all = append(all, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
		}
		series = append(series, object{"series": name + "{" + strings.Join(all, ",") + "}", "values": fmt.Sprintf(format, v)})
	}
	const constant, growing = "%gx40", "0+%gx40"
	for name, f := range m.families {
		for _, one := range f.Metric {
			switch {
			case one.Gauge != nil:
				add(name, one.Label, constant, one.Gauge.GetValue())
			case one.Counter != nil:
				add(name, one.Label, growing, one.Counter.GetValue())
			case one.Histogram != nil:
				for _, b := range one.Histogram.Bucket {
					add(name+"_bucket", one.Label, growing, float64(b.GetCumulativeCount()), fmt.Sprintf(`le="%g"`, b.GetUpperBound()))
				}
				count := float64(one.Histogram.GetSampleCount())
				add(name+"_bucket", one.Label, growing, count, `le="+Inf"`)
				add(name+"_count", one.Label, growing, count)
				add(name+"_sum", one.Label, growing, one.Histogram.GetSampleSum())
			}
		}
	}
	for _, q := range queries {
		want := []object{{"labels": "{}", "value": 1}}
		if q.empty {
			want = nil
		}
		// The comparison with -Inf drops NaN values, because Grafana does not show them.
		tests = append(tests, object{"expr": "count((" + q.Expr + ") > -Inf) > bool 0", "eval_time": "5m", "exp_samples": want})
	}
	text, err := json.Marshal(object{"tests": []object{{"interval": "15s", "input_series": series, "promql_expr_test": tests}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "panels.yml") // JSON is YAML, too
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("panels without data, or with data where there should be none: %v\n%s", err, out)
	}
}
