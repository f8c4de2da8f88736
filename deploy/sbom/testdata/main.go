// A program with one module besides its own. The linker records no modules in a test's program.
package main

import _ "github.com/google/go-cmp/cmp"

func main() {}
