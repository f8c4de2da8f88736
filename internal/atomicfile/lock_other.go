//go:build !unix

package atomicfile

import "os"

// lock has nothing to do on Windows, which deletes no file that is open.
func lock(*os.File) error { return nil }

func removeUnlessLocked(path string) { _ = os.Remove(path) }
