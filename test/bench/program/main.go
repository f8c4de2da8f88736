package program

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// Main is the main function of a benchmark. It parses the flags that the caller has
// defined, and calls the function run. The context passed to run ends on SIGINT or SIGTERM, or
// when nobody reads the output any more (SIGPIPE). The function run can then stop the programs
// under test, so that they do not outlive the benchmark. If that function returns an error,
// Main prints the given name and the error, and exits with status 1.
func Main(name string, run func(context.Context) error) {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGPIPE)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}
