package program

import "syscall"

// ownGroup puts a process into a group of its own, so that a signal can reach its children. Ctrl-C does not reach that
// group, so the kernel kills the process if the test dies before its cleanup.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
