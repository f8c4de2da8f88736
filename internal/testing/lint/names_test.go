package lint_test

import (
	"encoding/json"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// namesInFiles returns a line for each name that files other than Go's define. Other tests keep the page of
// settings and internal/http/reference true to the programs. A file that is missing defines nothing.
func namesInFiles(t *testing.T, dir string) (lines []string) {
	t.Helper()
	text := func(name string) []byte {
		if name == "Makefile" {
			return []byte(makefiles(t, dir))
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		return content
	}
	for _, source := range []struct{ kind, file, part, name string }{
		{"setting", "docs/reference/settings.md", `(?m)^\| [^|]*`, "`([A-Z0-9_]+)`"},
		{"setting", "docs/settings.md", `(?m)^\| [^|]*`, "`(\\w+)`"}, // in the releases up to 62d1c265
		{"target", "Makefile", `(?m)^[a-z][a-z -]*:`, `([a-z-]+)`},
		{"variable", "Makefile", `(?m)^\w+ *\?=`, `(\w+)`},
		{"sam-parameter", "template.yaml", `(?ms)^Parameters:.*?^\w`, `(?m)^  (\w+):`},
		{"serverless-parameter", "serverless.yml", `(?ms)^params:.*?^\w`, `(?m)^    (\w+):`},
		{"service", "docker-compose.yml", `(?ms)^services:.*?^\w`, `(?m)^  ([\w-]+):`},
	} {
		for _, part := range regexp.MustCompile(source.part).FindAll(text(source.file), -1) {
			for _, name := range regexp.MustCompile(source.name).FindAllSubmatch(part, -1) {
				lines = append(lines, source.kind+" "+string(name[1]))
			}
		}
	}
	var reference struct {
		Paths      map[string]map[string]any
		Components struct{ Messages map[string]any }
	}
	for _, name := range []string{"api.json", "events.json"} {
		content := text("internal/http/reference/" + name)
		if content == nil {
			content = text("internal/reference/" + name) // in the releases up to 62d1c265
		}
		if content != nil {
			if err := json.Unmarshal(content, &reference); err != nil {
				t.Fatal(name, err)
			}
		}
	}
	for path, methods := range reference.Paths {
		for method := range methods {
			lines = append(lines, "route api "+strings.ToUpper(method)+" "+path)
		}
	}
	for name := range reference.Components.Messages {
		lines = append(lines, "message "+name)
	}
	return lines
}

// makefiles returns the text of a checkout's Makefile, and of the files that it includes.
func makefiles(t *testing.T, dir string) string {
	t.Helper()
	text := read(t, filepath.Join(dir, "Makefile"))
	for _, include := range regexp.MustCompile(`(?m)^include \$\(\w+\)(\S+)`).FindAllStringSubmatch(text, -1) {
		text += read(t, filepath.Join(dir, include[1]))
	}
	return text
}

// namesInCode returns a line for each metric, route, command and flag that Go code defines. It reads the source,
// because a running program shows many metrics only after a fault.
func (p program) namesInCode() (lines []string) {
	for dir, files := range p.files {
		for _, file := range files {
			if !under(dir, []string{"bench", "chaos", "deploy", "scripts", "simulation"}) {
				for _, m := range metrics(file) {
					lines = append(lines, "metric "+m.name)
				}
			}
			if under(dir, []string{"admin", "gateway"}) {
				server, _, _ := strings.Cut(dir, "/")
				lines = append(lines, routes(server, file)...)
			}
			if under(dir, []string{"counter"}) {
				lines = append(lines, commands(file)...)
			}
		}
	}
	return lines
}

var (
	snakeCase = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	routePath = regexp.MustCompile(`^(GET )?/\w`)
)

// routes finds the paths in a table of routes, in comparisons, and in patterns of a ServeMux.
func routes(server string, file *ast.File) (lines []string) {
	for node := range ast.Preorder(file) {
		var path string
		switch node := node.(type) {
		case *ast.CompositeLit:
			path = member(node, "path")
		case *ast.BinaryExpr:
			if node.Op == token.EQL {
				path = literal(node.Y)
			}
		case *ast.CallExpr:
			if name := selected(node.Fun); (name == "Handle" || name == "HandleFunc") && len(node.Args) == 2 {
				path = literal(node.Args[0])
			}
		}
		if routePath.MatchString(path) {
			lines = append(lines, "route "+server+" "+strings.TrimPrefix(path, "GET "))
		}
	}
	return lines
}

// commands finds cobra's commands. A flag belongs to the command before it.
func commands(file *ast.File) (lines []string) {
	var command string
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CompositeLit:
			if use := member(node, "Use"); use != "" {
				command, _, _ = strings.Cut(use, " ")
				lines = append(lines, "command "+command)
			}
		case *ast.CallExpr:
			name := selected(node.Fun)
			if len(node.Args) < 3 || !strings.HasSuffix(strings.TrimSuffix(name, "P"), "Var") {
				continue
			}
			lines = append(lines, "flag "+command+" --"+literal(node.Args[1]))
			if strings.HasSuffix(name, "P") {
				lines = append(lines, "flag "+command+" -"+literal(node.Args[2]))
			}
		}
	}
	return lines
}

// literal returns the literal parts of a string expression.
func literal(e ast.Expr) (text string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ = strconv.Unquote(e.Value)
	case *ast.BinaryExpr:
		text = literal(e.X) + literal(e.Y)
	}
	return text
}

// member returns the string that a struct literal has for a field.
func member(lit *ast.CompositeLit, field string) string {
	for _, e := range lit.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			if key, ok := pair.Key.(*ast.Ident); ok && key.Name == field {
				return literal(pair.Value)
			}
		}
	}
	return ""
}

// selected returns the y of x.y.
func selected(e ast.Expr) string {
	if s, ok := e.(*ast.SelectorExpr); ok {
		return s.Sel.Name
	}
	return ""
}
