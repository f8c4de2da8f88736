package server

import (
	"fmt"
	"net/http"
	"strings"

	"distributed-counter/internal/pairs"
	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// maxHeaders bounds the bytes of a request's URL and headers, without a list of videos.
const maxHeaders = 20 << 10

// longestList returns the most videos that a request may list.
func (c *Config) longestList() int {
	if c.Viewers.On {
		return max(c.MaxRooms, pairs.MaxCheck)
	}
	return c.MaxRooms
}

// maxRequest returns how many bytes of a request's URL and headers the gateway reads. They hold the longest list of
// videos with every byte percent-encoded. There is room to spare, so that a request somewhat beyond a limit learns
// which one it is; to a still larger request, net/http answers with a bare 431.
func maxRequest(rooms int) int {
	const perID = len("&ids%5B9999%5D=") + 3*likes.MaxVideoID
	return rooms*perID + 2*maxHeaders
}

// checkSize refuses a request that exceeds maxHeaders. A stream or a poll keeps its request in memory, so the room
// for lists of videos must not be available for anything else.
func checkSize(r *http.Request) error {
	size := len(r.Host) + len(r.RequestURI)
	path := strings.TrimSuffix(r.URL.Path, "/stream")
	if _, is := viewerOf(sentPath(r)); is || path == "/videos/likes" || path == "/totals" {
		size -= len(r.URL.RawQuery)
	}
	for name, values := range r.Header {
		for _, value := range values {
			size += len(name) + len(":\n") + len(value)
		}
	}
	if size > maxHeaders {
		return problem.New(http.StatusRequestHeaderFieldsTooLarge, fmt.Sprintf(
			"the URL and the headers have %d bytes, not counting a list of videos: at most %d are allowed", size, maxHeaders))
	}
	return nil
}
