//go:build !unix

package atomicfile

import (
	"io/fs"
	"os"
)

// keepOwner has nothing to do where files have no group.
func keepOwner(*os.File, fs.FileInfo) bool { return true }
