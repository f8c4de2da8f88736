package settings

import "golang.org/x/sys/windows"

// Winsock's codes for an address in use and for missing permission.
const (
	errInUse   = windows.WSAEADDRINUSE
	errNoRight = windows.WSAEACCES
)
