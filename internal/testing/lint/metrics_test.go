package lint_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

type metric struct {
	name, help string
	definition ast.Node
}

// metrics finds the options of metrics. After a helper that puts a prefix before names, each pair of a name and a
// sentence is a metric too.
func metrics(file *ast.File) (found []metric) {
	prefix := ""
	pair := func(node ast.Node, e []ast.Expr) {
		if prefix == "" || len(e) < 2 {
			return
		}
		name, help := literal(e[0]), literal(e[1])
		if snakeCase.MatchString(name) && strings.HasSuffix(help, ".") {
			found = append(found, metric{prefix + name, help, node})
		}
	}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			pair(node, node.Args)
			if selected(node.Fun) == "NewDesc" {
				prefix = literal(node.Args[0])
			}
		case *ast.CompositeLit:
			pair(node, node.Elts)
			if !strings.HasSuffix(selected(node.Type), "Opts") {
				continue
			}
			namespace := member(node, "Namespace")
			if namespace != "" {
				namespace += "_"
			}
			if name := member(node, "Name"); name != "" {
				found = append(found, metric{namespace + name, member(node, "Help"), node})
			} else {
				prefix = namespace
			}
		}
	}
	return found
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
		t.Errorf("%s: cannot read this metric: write its name and help as literals, end the help with "+
			"a period, use no Subsystem, and define its helper above it", positions.Position(node.Pos()))
	}
	return found
}

// Each metric explains itself at /metrics, and no alert waits for a metric that does not exist.
func TestMetricsHaveHelpAndAlertsUseThem(t *testing.T) {
	race.SkipDetector(t)
	defined := make(map[string]bool)
	for _, p := range packages(t) {
		for _, m := range metricsOf(t, p) {
			defined[m.name] = true
			if m.help == "" {
				t.Errorf("%s has no help text", m.name)
			}
		}
	}
	metricName := regexp.MustCompile(`likes_\w+`)
	for line := range strings.Lines(read(t, root+"/deploy/prometheus/rules.yml")) {
		_, expression, _ := strings.Cut(line, "expr: ")
		for _, name := range metricName.FindAllString(expression, -1) {
			if !defined[strings.TrimSuffix(name, "_bucket")] {
				t.Errorf("an alert uses %s, which no program has", name)
			}
		}
	}
}
