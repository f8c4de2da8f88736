//go:build !windows && (!linux || !(amd64 || arm64))

package clients

import "syscall"

// SendNow writes as many bytes of p as the kernel accepts without waiting, and returns their
// number. It returns 0 after an error. The write never waits, because Go's runtime makes its
// sockets non-blocking.
func SendNow(fd int, p []byte) int {
	n, err := syscall.Write(fd, p)
	if err != nil {
		return 0
	}
	return n
}
