// Samcopy writes FOLDER.yaml, the copy of template.yaml that deploys the executable in FOLDER:
//
//	samcopy -architecture arm64 [-versions] [-built .aws-sam/build] FOLDER
//
// A plain "sam local" or "sam deploy" reads the copy dist/videos.yaml, as samconfig.toml says. An executable runs on
// only one architecture, which template.yaml leaves open. So each build writes a template that fits its executable. The
// copy differs from template.yaml in these ways:
//
//   - It allows only the build's architecture, and publishes versions only with -versions (template.go).
//   - Its local paths are rewritten, because it lies in another folder. Those of the user's own functions and layers
//     lead to what "sam build" has made of them (paths.go).
//
// Samcopy runs in the repository's root. It prints notes on the user's own resources, such as those that the copy
// cannot deploy, and properties that SAM would ignore (roles.go).
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

func main() {
	var b build
	flag.StringVar(&b.architecture, "architecture", "arm64", "the executable's architecture, arm64 or x86_64")
	flag.StringVar(&b.samFolder, "built", ".aws-sam/build", "the folder that sam build fills")
	versions := flag.Bool("versions", false, "publish a version of the function for this build")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: samcopy [FLAG…] FOLDER")
		os.Exit(2)
	}
	b.folder = flag.Arg(0)
	if *versions {
		b.version = strconv.FormatInt(time.Now().Unix(), 10)
	}
	if err := run(b); err != nil {
		fmt.Fprintf(os.Stderr, "copy template.yaml to %s.yaml: %v\n", b.folder, err)
		os.Exit(1)
	}
}

func run(b build) error {
	source, err := os.ReadFile("template.yaml")
	if err != nil {
		return err
	}
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	b.root, err = filepath.EvalSymlinks(root) // sam resolves links too, and relative paths must agree with its own
	if err != nil {
		return err
	}
	text, notes, err := b.copyTemplate(source)
	if err != nil {
		return err
	}
	for _, note := range notes {
		// Use standard output, because sam build hides the standard error of a build that succeeds.
		fmt.Println(note)
	}
	return os.WriteFile(b.folder+".yaml", text, 0o644)
}
