package openfiles

import "math"

// Share says how many of a gateway's connections fit into the limit on open files of its process.
type Share struct {
	Connections int // of all kinds together
	Clients     int // of streams and Socket.IO; the other connections serve requests
}

// GatewayShare divides a limit on open files, of which 0 means none. It leaves some to Kafka, the stores, the health
// checks and, in standalone, the API, since all of those fail if connections take the last file.
func GatewayShare(limit uint64) Share {
	files := int(min(limit, math.MaxInt32))
	if files == 0 {
		files = math.MaxInt32
	}
	connections := files - min(files/2, 1024)
	return Share{Connections: connections, Clients: connections - min(connections/4, 512)}
}
