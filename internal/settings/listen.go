package settings

import (
	"errors"
	"fmt"
	"net"
)

// Listen listens on addr. The first argument is the name of the setting from which addr comes.
// The host localhost stands for both 127.0.0.1 and ::1.
// If Listen fails, its error is one line that asks the user to change this setting. The
// caller closes the listener.
func Listen(name, addr string) (net.Listener, error) {
	l, err := listen(addr)
	switch {
	case err == nil:
		return l, nil
	case errors.Is(err, errInUse):
		return nil, fmt.Errorf("%s is in use: end the program that listens there, or set %s to another address", addr, name)
	case errors.Is(err, errNoRight):
		return nil, fmt.Errorf("no permission to listen on %s: set %s to an address with a port of 1024 or higher", addr, name)
	}
	return nil, fmt.Errorf("listen on %s: expected %s to be an address of this machine: %w", addr, name, err)
}

func listen(addr string) (net.Listener, error) {
	if host, port, err := net.SplitHostPort(addr); err == nil && host == "localhost" {
		return listenOnLoopback(port)
	}
	return net.Listen("tcp", addr)
}
