//go:build unix

package program

import (
	"errors"
	"os"
	"syscall"
)

func signalGroup(leader *os.Process, s syscall.Signal) error {
	if err := syscall.Kill(-leader.Pid, s); !errors.Is(err, syscall.ESRCH) {
		return err
	}
	return nil
}
