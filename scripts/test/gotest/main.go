// Gotest runs one tier of the tests, and shows its progress:
//
//	gotest quick PACKAGE…   the tests that -short leaves in
//	gotest race PACKAGE…    every test that is not too slow for the race detector, with the detector
//	gotest all PACKAGE…     every test, once
//
// The tier "all" begins as the tier "race" does. The tests that skip themselves there, as too
// slow, then run without the detector. Package internal/faketime explains the build tag.
package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

func main() {
	if len(os.Args) < 3 || !slices.Contains([]string{"quick", "race", "all"}, os.Args[1]) {
		fmt.Fprintln(os.Stderr, "usage: gotest quick|race|all PACKAGE…")
		os.Exit(2)
	}
	ctx, r := context.Background(), newReport(os.Stdout)
	go func() {
		for {
			time.Sleep(30 * time.Second)
			r.progress()
		}
	}()
	var err error
	switch packages := os.Args[2:]; {
	case os.Args[1] == "quick":
		// Many tests wait for real time to pass, so more packages than cores run at once.
		parallel := strconv.Itoa(2 * runtime.GOMAXPROCS(0))
		err = goTest(ctx, r, append([]string{"-short", "-p", parallel}, packages...)...)
	case os.Args[1] == "race":
		// The other tiers vet the packages. For the detector's build, vet would analyze each of them anew.
		err = goTest(ctx, r, append([]string{"-race", "-vet=off"}, packages...)...)
	case hasCgo(ctx):
		err = testAll(ctx, r, packages)
	default:
		fmt.Println("testing without the race detector, which needs cgo")
		err = goTest(ctx, r, packages...)
	}
	r.summary()
	if err != nil {
		fmt.Fprintln(os.Stderr, "go test:", err)
		os.Exit(1)
	}
}

func hasCgo(ctx context.Context) bool {
	out, _ := exec.CommandContext(ctx, "go", "env", "CGO_ENABLED").Output() // go test reports a broken go
	return strings.TrimSpace(string(out)) != "0"
}

// testAll runs the slow tests even if others have failed, so that one run shows every failure.
func testAll(ctx context.Context, r *report, packages []string) error {
	fmt.Println("testing with the race detector")
	raced := goTest(ctx, r, append([]string{"-race"}, packages...)...)
	fmt.Println("testing what is too slow for the race detector")
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for pkg, pattern := range r.takeSlow() {
		g.Go(func() error { return goTest(ctx, r, "-run", pattern, pkg) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return raced
}

func goTest(ctx context.Context, r *report, args ...string) error {
	args = append([]string{"test", "-json", "-tags", "synctests", "-timeout", "40m"}, args...)
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}
	r.read(events)
	return cmd.Wait()
}
