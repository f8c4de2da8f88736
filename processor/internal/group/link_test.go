package group

import (
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
)

// Windows has error numbers of its own for a connection that was reset or refused.
func TestSignsOfADeadProcess(t *testing.T) {
	const windowsReset, windowsRefused = syscall.Errno(10054), syscall.Errno(10061)
	for _, tt := range []struct {
		call           string
		number         syscall.Errno
		closed, vacant bool
	}{
		{"read", syscall.ECONNRESET, true, false}, {"wsarecv", windowsReset, true, false},
		{"connect", syscall.ECONNREFUSED, false, true}, {"connectex", windowsRefused, false, true},
		{"connect", syscall.ETIMEDOUT, false, false},
	} {
		err := fmt.Errorf("connect: %w", &net.OpError{Op: "dial", Err: os.NewSyscallError(tt.call, tt.number)})
		if closed, vacant := isClosed(err), isVacant(err); closed != tt.closed || vacant != tt.vacant {
			t.Errorf("%s, error %d: isClosed = %v, isVacant = %v, want %v, %v",
				tt.call, tt.number, closed, vacant, tt.closed, tt.vacant)
		}
	}
}
