package main_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
)

// built is the folder with the programs that the replay of releases runs. Go links them again only if they change.
var built = func() string {
	dir, err := filepath.Abs("../dist/replay")
	if err != nil {
		panic(err)
	}
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-o", dir+"/", ".", "../counter").CombinedOutput(); err != nil {
		panic(fmt.Sprintf("build the programs: %v\n%s", err, out))
	}
	return dir
}()
