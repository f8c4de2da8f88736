package lint_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

var rewrite = flag.Bool("rewrite", false, "rewrite docs/reference/metrics.md")

const (
	metricsFile    = root + "/docs/reference/metrics.md"
	rewriteMetrics = "go test ./internal/testing/lint -run MetricsPage -rewrite"
)

// metricsIntroduction is the text above the tables, with ´ in place of a backtick.
const metricsIntroduction = `# Metrics and alerts

This page is written by ´` + rewriteMetrics + `´, from the code and from
[rules.yml](../../deploy/prometheus/rules.yml).
It lists what the programs serve at [´/metrics´](../monitoring.md#health-and-metrics), and the [alerts](#alerts).
´standalone´ has the metrics of the API, a processor, a gateway and the eraser, except ´likes_api_kafka_up´.
The usual ´go_…´ and ´process_…´ of Prometheus's library are left out.
`

// metricOwners are the sections of the page, with the folders that define their metrics.
var metricOwners = []struct{ title, folders string }{
	{"The API", "functions"},
	{"Processors", "processor"},
	{"Gateways", "gateway"},
	{"The eraser", "counter"},
	{"counter-sql", "deploy/sql"},
	{"Shared by the programs", "admin internal process standalone"},
}

type metric struct {
	name, kind, help string
	labels           []string
	definition       ast.Node
}

// metrics finds the options of metrics. After a helper that puts a prefix before names, each pair of a name and a
// sentence is a metric too, with the helper's type and labels.
func metrics(file *ast.File) (found []metric) {
	var helper metric
	pair := func(node ast.Node, e []ast.Expr) {
		if helper.name == "" || len(e) < 2 {
			return
		}
		name, help := literal(e[0]), literal(e[1])
		if !snakeCase.MatchString(name) || !strings.HasSuffix(help, ".") {
			return
		}
		m := metric{helper.name + name, helper.kind, help, slices.Concat(helper.labels, literals(e[2:])), node}
		if m.kind == "" { // a description has no type, but only the names of counters end in _total
			m.kind = "gauge"
			if strings.HasSuffix(name, "_total") {
				m.kind = "counter"
			}
		}
		found = append(found, m)
	}
	labels := make(map[ast.Expr][]string) // of a vector, by its options
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			pair(node, node.Args)
			if name := selected(node.Fun); name == "NewDesc" {
				helper = metric{name: literal(node.Args[0])}
			} else if strings.HasSuffix(name, "Vec") && len(node.Args) == 2 {
				labels[node.Args[0]] = literals(node.Args[1:])
			}
		case *ast.CompositeLit:
			pair(node, node.Elts)
			kind, ok := strings.CutSuffix(selected(node.Type), "Opts")
			if !ok {
				continue
			}
			m := metric{kind: strings.ToLower(kind), help: member(node, "Help"), definition: node}
			m.labels = slices.Concat(labels[node], constLabels(node))
			if namespace := member(node, "Namespace"); namespace != "" {
				m.name = namespace + "_"
			}
			if name := member(node, "Name"); name != "" {
				m.name += name
				found = append(found, m)
			} else {
				helper = m
			}
		}
	}
	return found
}

// literals returns the strings among expressions, also those in a slice or among the keys of a map.
func literals(all []ast.Expr) (texts []string) {
	for _, e := range all {
		switch e := e.(type) {
		case *ast.CompositeLit:
			texts = append(texts, literals(e.Elts)...)
		case *ast.KeyValueExpr:
			texts = append(texts, literal(e.Key))
		case *ast.BasicLit:
			texts = append(texts, literal(e))
		}
	}
	return texts
}

func constLabels(opts *ast.CompositeLit) []string {
	for node := range ast.Preorder(opts) {
		if lit, ok := node.(*ast.CompositeLit); ok && selected(lit.Type) == "Labels" {
			return literals(lit.Elts)
		}
	}
	return nil
}

// metricsOf returns the metrics that a package defines. It fails the test if it cannot read one.
func metricsOf(t *testing.T, p pkg) (found []metric) {
	t.Helper()
	positions := token.NewFileSet()
	var files []*ast.File
	names, _ := filepath.Glob(filepath.Join(root, p.Dir, "*.go"))
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
		found = append(found, metrics(file)...)
	}
	for _, node := range missedMetrics(files) {
		t.Errorf("%s: cannot read this metric for metrics.md: write its name and help as literals, end the help with "+
			"a period, use no Subsystem, and define its helper above it", positions.Position(node.Pos()))
	}
	return found
}

// metricsBySection returns the metrics of all packages, by the title of their owner.
func metricsBySection(t *testing.T) map[string][]metric {
	t.Helper()
	sections := make(map[string][]metric)
	for _, p := range packages(t) {
		title := ""
		for _, owner := range metricOwners {
			if under(p.Dir, strings.Fields(owner.folders)) {
				title = owner.title
			}
		}
		sections[title] = append(sections[title], metricsOf(t, p)...)
	}
	for _, m := range sections[""] {
		t.Errorf("metrics.md has no section for %s: add its folder to metricOwners", m.name)
	}
	return sections
}

// clientMetrics returns the metrics of Kafka's clients, which a library defines.
func clientMetrics(t *testing.T) (found []metric) {
	t.Helper()
	s := settings.Settings{AdminAddr: "127.0.0.1:0", KafkaSASL: "none"}
	p, err := process.Start(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	offline := kgo.Dialer(func(context.Context, string, string) (net.Conn, error) { return nil, errors.ErrUnsupported })
	client, err := kgo.NewClient(append(p.Observe, offline)...)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	callHooks(reflect.ValueOf(client.OptValue(kgo.WithHooks)).Index(0).Interface())
	families, err := p.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "likes_kafka_") {
			continue
		}
		m := metric{name: f.GetName(), kind: strings.ToLower(f.GetType().String())}
		m.help = strings.TrimSuffix(f.GetHelp(), ".") + "."
		for _, label := range f.GetMetric()[0].GetLabel() {
			m.labels = append(m.labels, label.GetName())
		}
		found = append(found, m)
	}
	return found
}

// callHooks reports each event of a client, with and without an error. The library also registers metrics that it
// never fills, and a registry shows only those with a value.
func callHooks(hook kgo.Hook) {
	var broker kgo.BrokerMetadata
	for _, err := range []error{nil, errors.ErrUnsupported} {
		hook.(kgo.HookBrokerConnect).OnBrokerConnect(broker, 0, nil, err)
		hook.(kgo.HookBrokerE2E).OnBrokerE2E(broker, 0, kgo.BrokerE2E{WriteErr: err})
		hook.(kgo.HookBrokerE2E).OnBrokerE2E(broker, 0, kgo.BrokerE2E{ReadErr: err})
	}
	hook.(kgo.HookBrokerDisconnect).OnBrokerDisconnect(broker, nil)
	hook.(kgo.HookBrokerThrottle).OnBrokerThrottle(broker, 0, false)
	hook.(kgo.HookProduceBatchWritten).OnProduceBatchWritten(broker, "topic", 0, kgo.ProduceBatchMetrics{})
	hook.(kgo.HookFetchBatchRead).OnFetchBatchRead(broker, "topic", 0, kgo.FetchBatchMetrics{})
}

// asCode marks the names of settings and metrics in a help text as code.
func asCode(text string) string {
	return regexp.MustCompile(`\b(COUNTER|likes|video)_\w+`).ReplaceAllString(text, "`$0`")
}

func codeList(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}

func metricsTable(t *testing.T, title string, all []metric) string {
	t.Helper()
	if len(all) == 0 {
		t.Errorf("the section %q has no metrics", title)
	}
	var rows []string
	for _, m := range all {
		if m.help == "" {
			t.Errorf("%s has no help text", m.name)
		}
		row := fmt.Sprintf("| `%s` | %s | %s | %s |\n", m.name, m.kind, codeList(m.labels), asCode(m.help))
		rows = append(rows, row)
	}
	slices.Sort(rows)
	return "\n## " + title + "\n\n| metric | type | labels | meaning |\n|---|---|---|---|\n" +
		strings.Join(slices.Compact(rows), "")
}

// alertsTable lists the alerts. It fails if one uses a metric that the tables lack.
func alertsTable(t *testing.T, tables string) string {
	t.Helper()
	table := "\n## Alerts\n\n| alert | severity | metrics | what it says | what to do |\n|---|---|---|---|---|\n"
	for _, rule := range strings.Split(read(t, root+"/deploy/prometheus/rules.yml"), "- alert: ")[1:] {
		field := func(pattern string) string {
			match := regexp.MustCompile(pattern).FindStringSubmatch(rule)
			if match == nil {
				t.Fatalf("an alert lacks %s: %s", pattern, rule)
			}
			text := regexp.MustCompile(`\{\{ \$labels\.(\w+) \}\}`).ReplaceAllString(match[1], "*$1*")
			return regexp.MustCompile(`\{\{ \$value.*? \}\}B?`).ReplaceAllString(text, "*value*")
		}
		name := field(`^(\w+)`)
		expression := strings.ReplaceAll(field(`expr: (.*)`), "_bucket", "")
		used := regexp.MustCompile(`(likes|kubelet)_\w+`).FindAllString(expression, -1)
		slices.Sort(used)
		for _, m := range used {
			if strings.HasPrefix(m, "likes_") && !strings.Contains(tables, "\n| `"+m+"`") {
				t.Errorf("the alert %s uses %s, which no program has", name, m)
			}
		}
		remedy := asCode(field(`remedy: '(.*)'`))
		if strings.Contains(rule, "runbook_url:") {
			remedy += " See [the steps](../" + field(`runbook_url: '.*docs/(.*)'`) + ")."
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s. | %s |\n", name, field(`severity: (\w+)`),
			codeList(slices.Compact(used)), asCode(field(`summary: '(.*)'`)), remedy)
	}
	return table
}

func TestMetricsPageIsUpToDate(t *testing.T) {
	race.SkipDetector(t)
	sections := metricsBySection(t)
	want := strings.ReplaceAll(metricsIntroduction, "´", "`")
	for _, owner := range metricOwners {
		want += metricsTable(t, owner.title, sections[owner.title])
	}
	want += metricsTable(t, "Kafka's clients", clientMetrics(t))
	want += alertsTable(t, want)
	if *rewrite && !t.Failed() {
		if err := os.WriteFile(metricsFile, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if read(t, metricsFile) != want {
		t.Errorf("docs/reference/metrics.md is out of date: run %s", rewriteMetrics)
	}
}
