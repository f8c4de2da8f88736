package rig

import (
	"errors"

	"distributed-counter/internal/openfiles"
)

// MostClients returns how many clients fit within the limit on open files, if each takes so many sockets in this
// program or in a proxy. The servers, in Go or in Node.js, raise their limit as far as this program does.
func MostClients(sockets int) (int, error) {
	limit := openfiles.Limit()
	if limit == 0 {
		return 0, errors.New("the limit on open files is not known on this system")
	}
	return clientsWithin(limit, sockets), nil
}

// clientsWithin returns how many clients this program can open, and a gateway admits, under a limit on open files.
func clientsWithin(limit uint64, sockets int) int {
	const others = 500 // this program's descriptors for everything but the clients' sockets
	return min((int(min(limit, 1<<30))-others)/sockets, openfiles.GatewayShare(limit).Clients)
}
