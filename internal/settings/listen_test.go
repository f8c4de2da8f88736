package settings_test

import (
	"errors"
	"net"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

func TestErrorsOfListenNameTheSetting(t *testing.T) {
	first, err := settings.Listen("COUNTER_API_ADDR", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	_, err = settings.Listen("COUNTER_API_ADDR", first.Addr().String())
	want := first.Addr().String() + " is in use: end the program that listens there, or set COUNTER_API_ADDR to another address"
	if err == nil || err.Error() != want {
		t.Errorf("Listen on a port in use: %v, want %q", err, want)
	}
	_, err = settings.Listen("COUNTER_API_ADDR", "192.0.2.1:0") // an address that no machine has
	if err == nil || !strings.Contains(err.Error(), "COUNTER_API_ADDR") || strings.Contains(err.Error(), "\n") {
		t.Errorf("Listen on an address that this machine does not have: %v, want one line that names the setting", err)
	}
}

func TestLocalhostIsBothLoopbacks(t *testing.T) {
	other, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skip("this machine has no ::1")
	}
	defer other.Close()
	_, taken, _ := net.SplitHostPort(other.Addr().String())
	if _, err := settings.Listen("COUNTER_API_ADDR", "localhost:"+taken); err == nil || !strings.Contains(err.Error(), "is in use") {
		t.Errorf("while another program has the port at ::1: %v", err)
	}

	l, err := settings.Listen("COUNTER_API_ADDR", "localhost:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(l.Addr().String())
	for _, host := range []string{"127.0.0.1", "::1"} {
		client, err := net.Dial("tcp", net.JoinHostPort(host, port))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if conn, err := l.Accept(); err != nil || conn.RemoteAddr().String() != client.LocalAddr().String() {
			t.Errorf("at %s: %v", host, err)
		}
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}
