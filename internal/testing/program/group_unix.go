//go:build unix

package program

import (
	"errors"
	"os"
	"runtime"
	"syscall"
)

func signalGroup(leader *os.Process, s syscall.Signal) error {
	err := syscall.Kill(-leader.Pid, s)
	// macOS answers EPERM if the group has only zombies left.
	if errors.Is(err, syscall.ESRCH) || (runtime.GOOS == "darwin" && errors.Is(err, syscall.EPERM)) {
		return nil
	}
	return err
}
