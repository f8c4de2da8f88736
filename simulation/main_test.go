package simulation_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"distributed-counter/internal/race"
)

// TestMain makes the tests run with franz-go's build tag "synctests". Fake time
// moves only when every goroutine waits in a way that the runtime recognizes,
// and waiting for a mutex does not count. If the client waited for a lock whose
// holder waits for a network that hangs, time would stop. With the tag, the
// client's locks are channels. A plain go test does not set the tag. So a test
// binary without the tag builds a second one with the tag, and runs it with the
// same arguments.
func TestMain(m *testing.M) {
	if tagged {
		race.OneThread()
		os.Exit(m.Run())
	}
	code, err := runTagged()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func runTagged() (code int, err error) {
	dir, err := os.MkdirTemp("", "simulation")
	if err != nil {
		return 0, fmt.Errorf("create a folder for the test binary: %w", err)
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "simulation.test")
	args := []string{"test", "-c", "-tags", "synctests", "-o", binary}
	if race.Enabled {
		args = append(args, "-race")
	}
	if mode := testing.CoverMode(); mode != "" {
		args = append(args, "-covermode", mode) // otherwise the binary refuses the arguments of -cover
	}
	if out, err := exec.Command("go", append(args, ".")...).CombinedOutput(); err != nil {
		return 0, fmt.Errorf("build the tests with -tags synctests: %w\n%s", err, out)
	}
	cmd := exec.Command(binary, os.Args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return max(1, exit.ExitCode()), nil
	}
	return 0, err
}
