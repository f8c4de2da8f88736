package main_test

import (
	"errors"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

// A program without privileges cannot listen on a port below 1024, and its error advises a port of
// 1024 or higher. On port 1024, the program starts and accepts likes.
func TestRemedyForALowPort(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	program.Shared(t, "./standalone") // the compiler keeps its network and its privileges
	runtime.LockOSThread()            // the thread ends with the test, so changes to the thread affect no other test
	// The thread gets a new network namespace. There, no port is in use, and ports below 1024 need a privilege.
	if err := unix.Unshare(unix.CLONE_NEWNET); errors.Is(err, unix.EPERM) {
		t.Skip("only root may create a network namespace")
	} else if err != nil {
		t.Fatal(err)
	}
	if err := enableLoopback(); err != nil {
		t.Fatal(err)
	}
	// Drop the privilege for ports below 1024, so that the programs that this thread starts do not get it.
	if err := unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_NET_BIND_SERVICE, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	var none [2]unix.CapUserData
	if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]); err != nil {
		t.Fatal(err)
	}
	f := newFleet(t)
	f.refuses(f.command("standalone", "COUNTER_API_ADDR=127.0.0.1:1023"),
		"set COUNTER_API_ADDR to an address with a port of 1024 or higher")
	f.api = "127.0.0.1:1024"
	cmd := f.command("standalone", "COUNTER_API_ADDR="+f.api)
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil { // program.Start would use another thread, outside the namespace
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has ended, which kills the program
	f.like(1)
	f.recount(1)
}

// enableLoopback brings up the loopback interface, which is down in a new network namespace.
func enableLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}
