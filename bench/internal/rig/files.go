package rig

import (
	"errors"

	"distributed-counter/internal/openfiles"
)

// MostClients returns how many clients fit within the limit on open files. The servers, in Go or in Node.js, raise
// their limit as far as this program does.
func MostClients() (int, error) {
	const others = 500 // descriptors reserved for everything but the clients' sockets
	limit := openfiles.Limit()
	if limit == 0 {
		return 0, errors.New("the limit on open files is not known on this system")
	}
	return int(min(limit, 1<<30)) - others, nil
}
