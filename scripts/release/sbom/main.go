// Command sbom prints a software bill of materials in the format of CycloneDX 1.6:
//
//	sbom -version VERSION [-page web] [-installed PACKAGE] FILE…
//
// Each FILE is one of our programs, or a Debian package (.deb) whose libraries are linked
// into our programs. Vulnerability scanners find the Go modules of a program by themselves.
// They need this list for static libraries such as RocksDB, and for the npm packages of the
// web page. The output is identical whenever the input files are identical.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// product is the name of the software that the components belong to.
const product = "distributed-counter"

func main() {
	version := flag.String("version", "development", "the version of the programs")
	page := flag.String("page", "", "the folder of the web page, if the programs contain the page")
	installed := flag.String("installed", "", "an installed Debian package whose files are shipped with the programs")
	flag.Parse()
	if err := run(os.Stdout, *version, *page, *installed, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "sbom:", err)
		os.Exit(1)
	}
}

func run(w io.Writer, version, page, installed string, files []string) error {
	if len(files) == 0 {
		return errors.New("no files: name the programs, and the Debian packages that are linked into them")
	}
	var all []component
	for _, file := range files {
		find := goModules
		if strings.HasSuffix(file, ".deb") {
			find = debianFile
		}
		found, err := find(file)
		if err != nil {
			return fmt.Errorf("list the components of %s: %w", file, err)
		}
		all = append(all, found...)
	}
	if page != "" {
		found, err := npmPackages(page)
		if err != nil {
			return fmt.Errorf("list the packages of the page in %s: %w", page, err)
		}
		all = append(all, found...)
	}
	if installed != "" {
		found, err := debianSource("dpkg-query", installed)
		if err != nil {
			return fmt.Errorf("find the installed package %s: %w", installed, err)
		}
		all = append(all, found...)
	}
	return write(w, version, all)
}

// write prints the document, with each component once.
func write(w io.Writer, version string, all []component) error {
	byRef := make(map[string]component)
	for _, c := range all {
		c.Ref, c.Type = cmp.Or(c.Ref, c.URL), cmp.Or(c.Type, "library")
		byRef[c.Ref] = c
	}
	refs := slices.Sorted(maps.Keys(byRef))
	components := make([]component, len(refs))
	for i, ref := range refs {
		components[i] = byRef[ref]
	}
	whole := component{Ref: product, Type: "application", Name: product, Version: version}
	type object = map[string]any
	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	return e.Encode(object{
		"$schema":      "http://cyclonedx.org/schema/bom-1.6.schema.json",
		"bomFormat":    "CycloneDX",
		"specVersion":  "1.6",
		"version":      1,
		"metadata":     object{"component": whole},
		"components":   components,
		"dependencies": []object{{"ref": product, "dependsOn": refs}},
	})
}
