package lint_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// program is the source of a checkout. Both maps are keyed by folder.
type program struct {
	files map[string][]*ast.File
	types map[string]*types.Package
}

// load parses the packages of a checkout, and checks their declarations. It compiles only their dependencies.
func load(t *testing.T, dir string) program {
	t.Helper()
	type listed struct {
		ImportPath, Dir   string
		GoFiles, CgoFiles []string
		DepOnly           bool
	}
	var own []listed
	// As in all tests, or Pebble would be compiled again, with a zstd in C.
	tags := "-tags=pebblegozstd,checkloans," + os.Getenv("TEST_TAGS")
	args := []string{"-C", dir, "list", tags, "-export", "-f", "{{.ImportPath}}={{.Export}}"}
	all := goCommand(t, "-C", dir, "list", tags, "-deps", "-json=ImportPath,Dir,GoFiles,CgoFiles,DepOnly", "./...")
	for out := json.NewDecoder(bytes.NewReader(all)); out.More(); {
		var p listed
		if err := out.Decode(&p); err != nil {
			t.Fatal(err)
		}
		if p.DepOnly {
			args = append(args, p.ImportPath)
		} else {
			own = append(own, p) // after all that it imports
		}
	}
	exports := make(map[string]string)
	for line := range strings.Lines(string(goCommand(t, args...))) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), "=")
		exports[path] = file
	}
	c := newChecker(func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for _, p := range own {
		var sources []string
		for _, name := range append(p.GoFiles, p.CgoFiles...) {
			sources = append(sources, read(t, filepath.Join(p.Dir, name)))
		}
		c.add(t, strings.TrimPrefix(p.ImportPath, module+"/"), sources...)
	}
	return c.program
}

// checker builds a program, one package after the other.
type checker struct {
	program
	positions *token.FileSet
	compiled  types.Importer
}

func newChecker(compiled importer.Lookup) *checker {
	positions := token.NewFileSet()
	return &checker{
		program:   program{make(map[string][]*ast.File), make(map[string]*types.Package)},
		positions: positions, compiled: importer.ForCompiler(positions, "gc", compiled),
	}
}

func (c *checker) Import(path string) (*types.Package, error) {
	if dir, own := strings.CutPrefix(path, module+"/"); own {
		return c.types[dir], nil
	}
	return c.compiled.Import(path)
}

func (c *checker) add(t *testing.T, dir string, sources ...string) {
	t.Helper()
	for _, source := range sources {
		file, err := parser.ParseFile(c.positions, dir, source, parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		c.files[dir] = append(c.files[dir], file)
	}
	config := types.Config{Importer: c, IgnoreFuncBodies: true, FakeImportC: true}
	checked, err := config.Check(module+"/"+dir, c.positions, c.files[dir], nil)
	if err != nil {
		t.Fatal(err)
	}
	c.types[dir] = checked
}

// exported returns the names that another module can import, such as "likes.Final".
func (p program) exported() map[string]types.Object {
	all := make(map[string]types.Object)
	for dir, pkg := range p.types {
		if pkg.Name() == "main" || slices.Contains(strings.Split(dir, "/"), "internal") {
			continue
		}
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				all[dir+"."+name] = pkg.Scope().Lookup(name)
			}
		}
	}
	return all
}

// goAPI returns a line for each exported name, field and method, and for each type that works with ==. A line stays
// the same as long as code that uses it compiles. Types go by the names that they have in the lines of a release, so a
// type may move and leave an alias. If release is nil, they go by their present names.
func (p program) goAPI(release []string) (lines []string) {
	exported, names := p.exported(), make(typeNames)
	for _, name := range slices.Sorted(maps.Keys(exported)) {
		_, isType := exported[name].(*types.TypeName)
		named, isNamed := types.Unalias(exported[name].Type()).(*types.Named)
		if !isType || !isNamed || names[named.Obj()] != "" {
			continue
		}
		if release == nil || slices.ContainsFunc(release, func(l string) bool { return strings.HasPrefix(l, "type "+name+" ") }) {
			names[named.Obj()] = name
		}
	}
	for name, object := range exported {
		switch object.(type) {
		case *types.Const:
			lines = append(lines, "const "+name+" "+names.of(object.Type()))
		case *types.Var:
			lines = append(lines, "var "+name+" "+names.of(object.Type()))
		case *types.Func:
			lines = append(lines, "func "+name+" "+names.of(object.Type()))
		case *types.TypeName:
			lines = append(lines, names.declaration(name, types.Unalias(object.Type()))...)
		}
	}
	return lines
}

// typeNames holds the public name of each type that has one.
type typeNames map[*types.TypeName]string

func (n typeNames) declaration(name string, t types.Type) (lines []string) {
	head := "type " + name + " "
	if named, ok := t.(*types.Named); ok {
		head += n.typeParams(named.TypeParams())
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		lines = append(n.fields(name, s), head+"struct") // a line for each field, because fields may be added
	} else {
		lines = []string{head + n.of(t.Underlying())} // one line for an interface, because methods may not
	}
	if types.IsInterface(t) {
		return lines
	}
	if types.Comparable(t) { // any new field can end that, even an unexported one, or one of another type
		lines = append(lines, "comparable "+name)
	}
	for receiver, t := range map[string]types.Type{name: t, "*" + name: types.NewPointer(t)} {
		for m := range types.NewMethodSet(t).Methods() {
			if m.Obj().Exported() {
				lines = append(lines, "method "+receiver+"."+m.Obj().Name()+" "+n.of(m.Type()))
			}
		}
	}
	return lines
}

func (n typeNames) fields(name string, s *types.Struct) (lines []string) {
	for f := range s.Fields() {
		if f.Exported() {
			lines = append(lines, "field "+name+"."+f.Name()+" "+n.of(f.Type()))
		} else if inner, ok := f.Type().Underlying().(*types.Struct); ok && f.Embedded() {
			lines = append(lines, n.fields(name, inner)...)
		}
	}
	return lines
}

// of spells a type without aliases, and without the names of parameters.
func (n typeNames) of(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	case *types.Named:
		return n.named(t)
	case *types.TypeParam:
		return fmt.Sprint("T", t.Index())
	case *types.Pointer:
		return "*" + n.of(t.Elem())
	case *types.Slice:
		return "[]" + n.of(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), n.of(t.Elem()))
	case *types.Map:
		return "map[" + n.of(t.Key()) + "]" + n.of(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + n.of(t.Elem())
	case *types.Struct:
		return "struct{" + list(t.Fields(), func(f *types.Var) string { return f.Name() + " " + n.of(f.Type()) }) + "}"
	case *types.Interface:
		if !t.IsMethodSet() {
			return t.String()
		}
		return "interface{" + list(t.Methods(), func(m *types.Func) string { return m.Name() + " " + n.of(m.Type()) }) + "}"
	case *types.Signature:
		typeOf := func(v *types.Var) string { return n.of(v.Type()) }
		params := list(t.Params().Variables(), typeOf)
		if t.Variadic() {
			params += "..."
		}
		return n.typeParams(t.TypeParams()) + "func(" + params + ") (" + list(t.Results().Variables(), typeOf) + ")"
	}
	return t.String()
}

func (n typeNames) named(t *types.Named) string {
	name, pkg := n[t.Obj()], t.Obj().Pkg()
	switch {
	case t.String() == "encoding/json/jsontext.Value": // in Go 1.27, RawMessage is an alias of this type
		name = "encoding/json.RawMessage"
	case pkg != nil && !strings.HasPrefix(pkg.Path(), module+"/"):
		name = pkg.Path() + "." + t.Obj().Name()
	case name == "": // predeclared, or without a name that users could write
		name = t.Obj().Name()
	}
	if t.TypeArgs().Len() > 0 {
		name += "[" + list(t.TypeArgs().Types(), n.of) + "]"
	}
	return name
}

func (n typeNames) typeParams(params *types.TypeParamList) string {
	if params.Len() == 0 {
		return ""
	}
	return "[" + list(params.TypeParams(), func(p *types.TypeParam) string { return n.of(p.Constraint()) }) + "]"
}

func list[T any](items func(func(T) bool), spell func(T) string) string {
	var all []string
	for item := range items {
		all = append(all, spell(item))
	}
	return strings.Join(all, ", ")
}

// goAPIOf returns the lines of a package p, which may import a package internal/p with the source moved.
func goAPIOf(t *testing.T, release []string, moved, source string) []string {
	c := newChecker(nil)
	c.add(t, "internal/p", moved)
	c.add(t, "p", source)
	return c.goAPI(release)
}

func TestGoAPIBites(t *testing.T) {
	const before = `package p
		const Max = 1
		var Zero T
		type T struct{ A int; Next *T }
		func (T) M(a int) {}
		type I interface{ Do(T) }
		type Box[X any] struct{ V X }
		func F(t T, more ...I) Box[T] { panic(0) }
	`
	release := goAPIOf(t, nil, "package p", before)
	for _, tc := range []struct{ old, new, gone string }{
		{"A int;", "A, B int;", ""},
		{"M(a int) {}", "M(b int) {}; func (T) N() {}", ""},
		{"type T struct", "type T = Renamed; type Renamed struct", ""},
		{"A int;", "A int; hook *func();", ""},
		{"A int;", "A int; hook func();", "comparable p.T"},
		{"A int;", "A int; B [1]struct{ list []int };", "comparable p.T"},
		{"const Max = 1", "", "const p.Max"},
		{"Zero T", "Zero *T", "var p.Zero"},
		{"A int;", "", "field p.T.A"},
		{"A int;", "A int64;", "field p.T.A"},
		{"func (T) M(a int) {}", "", "method *p.T.M"},
		{"func (T) M", "func (*T) M", "method p.T.M"},
		{"M(a int)", "M(a, b int)", "method *p.T.M"},
		{"more ...I", "more []I", "func p.F"},
		{"Box[T] {", "Box[I] {", "func p.F"},
		{"X any", "X comparable", "type p.Box"},
		{"Do(T)", "Do(T); Undo()", "type p.I"},
	} {
		gone := missing(release, goAPIOf(t, release, "package p", strings.Replace(before, tc.old, tc.new, 1)))
		if (len(gone) == 0) != (tc.gone == "") || !strings.Contains(strings.Join(gone, "\n"), tc.gone) {
			t.Errorf("with %q for %q, gone are %q, want %q", tc.new, tc.old, gone, tc.gone)
		}
	}

	const forwarding = `package p
		import moved "distributed-counter/internal/p"
		const Max = moved.Max
		var Zero = moved.Zero
		type (T = moved.T; I = moved.I; Box[X any] = moved.Box[X])
		func F(t T, more ...I) Box[T] { return moved.F(t, more...) }
	`
	if gone := missing(release, goAPIOf(t, release, before, forwarding)); len(gone) > 0 {
		t.Errorf("after a move that leaves aliases, gone are %q", gone)
	}
	if gone := missing(release, goAPIOf(t, release, strings.Replace(before, "A int;", "", 1), forwarding)); len(gone) != 1 {
		t.Errorf("after a move that loses a field, gone are %q, want that field", gone)
	}
}
