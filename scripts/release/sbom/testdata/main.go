// This program has one dependency. The test needs it, because the linker records no modules in a test binary.
package main

import _ "github.com/google/go-cmp/cmp"

func main() {}
