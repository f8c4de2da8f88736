//go:build linux && (amd64 || arm64)

package clients

import (
	"syscall"
	"unsafe"
)

// SendNow writes as many bytes of p as the kernel accepts without waiting, and returns their
// number. It returns 0 after an error. The system call takes only a few microseconds, so SendNow uses RawSyscall6,
// which saves the cost of notifying Go's scheduler.
func SendNow(fd int, p []byte) int {
	n, _, failed := syscall.RawSyscall6(syscall.SYS_SENDTO,
		uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)),
		syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL, 0, 0)
	if failed != 0 {
		return 0
	}
	return int(n)
}
