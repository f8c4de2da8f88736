//go:build lambda.norpc

package main

import (
	"fmt"
	"os"
	"runtime"
)

// version and commit are set by the linker: see scripts/build/lambda.sh.
var version, commit = "development", "unknown"

// serve prints the version if the argument is --version. Otherwise it exits with an
// error, since the build for Lambda has no server.
func serve() {
	if len(os.Args) == 2 && (os.Args[1] == "--version" || os.Args[1] == "-version") {
		fmt.Printf("functions %s (commit %s, %s)\n", version, commit, runtime.Version())
		return
	}
	fmt.Fprintln(os.Stderr, "functions: this build runs in Lambda only, and AWS_LAMBDA_RUNTIME_API is not set: to run a server, build without the tag lambda.norpc")
	os.Exit(1)
}
