// Package faketime runs the tests of packages that use a Kafka client under [testing/synctest].
//
// Fake time moves only while all goroutines are blocked, and a goroutine that waits for a mutex
// does not count as blocked. The client holds some of its mutexes while it waits for the network.
// If another goroutine then waits for such a mutex, time stops and the test hangs. With the build tag
// "synctests", franz-go uses channels instead of mutexes.
package faketime

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"distributed-counter/internal/testing/race"
)

// Main runs a package's tests with the build tag "synctests", and exits. Call it from TestMain.
//
// The command "make test" sets the tag, but a plain "go test" does not. If the tag is not set, Main
// builds a second test binary with the tag, and runs that binary with the same command-line arguments.
func Main(m *testing.M) {
	if tagged {
		if race.Enabled {
			// The race detector can crash if two threads fire fake timers at the same instant
			// (https://go.dev/issue/78156). So use only one thread; the detector still finds races.
			runtime.GOMAXPROCS(1)
			// Tests in real time would starve each other on that thread. The command line can override this.
			_ = flag.Set("test.parallel", "1") // the testing package defines the flag
		}
		os.Exit(m.Run())
	}
	code, err := runTagged(context.Background())
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// MainOnOneThread is [Main] for a package whose tests hardly wait in real time. Under fake time, a second thread mostly
// wakes up and finds nothing to do, which takes a third of the CPU time.
func MainOnOneThread(m *testing.M) {
	runtime.GOMAXPROCS(1)
	Main(m)
}

// runTagged builds and runs the tests in the working directory, and returns their exit status.
func runTagged(ctx context.Context) (code int, err error) {
	dir, err := os.MkdirTemp("", "faketime")
	if err != nil {
		return 0, fmt.Errorf("create a folder for the test binary: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a failed cleanup must not change the exit status
	binary := filepath.Join(dir, filepath.Base(os.Args[0]))
	args := []string{"test", "-c", "-tags", "synctests,pebblegozstd,checkloans", "-o", binary}
	if race.Enabled {
		args = append(args, "-race")
	}
	if mode := testing.CoverMode(); mode != "" {
		// A binary that is built without coverage would refuse the flags that go test -cover passes to it.
		args = append(args, "-covermode", mode)
	}
	if out, err := exec.CommandContext(ctx, "go", append(args, ".")...).CombinedOutput(); err != nil {
		return 0, fmt.Errorf("build the tests with -tags synctests: %w\n%s", err, out)
	}
	cmd := exec.CommandContext(ctx, binary, os.Args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return max(1, exit.ExitCode()), nil
	}
	return 0, err
}
