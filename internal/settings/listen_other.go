//go:build !windows

package settings

import "syscall"

const (
	errInUse   = syscall.EADDRINUSE
	errNoRight = syscall.EACCES
)
