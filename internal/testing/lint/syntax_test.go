package lint_test

import (
	"go/ast"
	"regexp"
	"strconv"
)

var snakeCase = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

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
