//go:build !unix

package sink

import "os"

func belongsToRoot(os.FileInfo) bool { return false }

func createPrivately() bool { return false }

func inode(string) string { return "" }
