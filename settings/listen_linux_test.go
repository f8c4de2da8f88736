package settings_test

import (
	"errors"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/settings"
)

// A user without privileges cannot listen on a low port, but can listen on the port that the error names.
func TestRemedyForALowPort(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test, so changes to the thread affect no other test
	// In a network of its own, no port is in use, and ports below 1024 need a privilege.
	if err := unix.Unshare(unix.CLONE_NEWNET); errors.Is(err, unix.EPERM) {
		t.Skip("only root may create a network")
	} else if err != nil {
		t.Fatal(err)
	}
	var none [2]unix.CapUserData
	if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]); err != nil {
		t.Fatal(err)
	}
	const remedy = "set COUNTER_API_ADDR to an address with a port of 1024 or higher"
	if _, err := settings.Listen("COUNTER_API_ADDR", "0.0.0.0:1023"); err == nil || !strings.Contains(err.Error(), remedy) {
		t.Fatalf("port 1023: %v, want an error with %q", err, remedy)
	}
	l, err := settings.Listen("COUNTER_API_ADDR", "0.0.0.0:1024")
	if err != nil {
		t.Fatalf("port 1024: %v", err)
	}
	l.Close()
}
