package engineio

import (
	"math"
	"net/http"
	"strconv"
	"strings"
)

// pythonPackets is how many packets python-engineio takes in one response. It drops a session that sends more.
const pythonPackets = 16

// fromPython reports whether a polling request seems to come from python-engineio, on which python-socketio is built.
// Either of two signs suffices, because a proxy may replace the User-Agent, and a program may turn off the parameter
// t. Python sets t to the seconds since 1970, with a fraction; JavaScript sets it to letters and digits. Another
// client that is taken for Python only needs more requests.
func fromPython(r *http.Request) bool {
	stamp := r.URL.Query().Get("t")
	_, err := strconv.ParseFloat(stamp, 64)
	isSeconds := err == nil && strings.Contains(stamp, ".")
	return isSeconds || strings.Contains(strings.ToLower(r.UserAgent()), "python")
}

// packetsPerPoll returns how many packets may answer a GET. Python's limit is not applied to everybody, because a
// browser would then need 50 round trips for the first counts of 200 videos.
func packetsPerPoll(r *http.Request) int {
	if fromPython(r) {
		return pythonPackets
	}
	return math.MaxInt
}

// preventsReconnect reports whether the client of a GET would stay away for good after this last packet. Python does
// so after a close packet, although it reconnects after a refused GET, and after a WebSocket has closed.
func preventsReconnect(r *http.Request, last string) bool {
	return last == string(rune(typeClose)) && fromPython(r)
}
