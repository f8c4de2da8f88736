package program

import (
	"os"
	"syscall"
)

func ownGroup() *syscall.SysProcAttr { return nil }

func signalGroup(leader *os.Process, s syscall.Signal) error { return leader.Signal(s) }
