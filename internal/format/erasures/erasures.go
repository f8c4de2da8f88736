// Package erasures has the records of the topic in which requests to erase videos wait. The API writes requests, and
// the eraser writes a mark after each round:
//
//	key        value
//	RANDOM     {"version":1,"videos":["cat","dog"]}
//	done       {"version":1,"through":"RANDOM"}
//
// A mark says that the request with that key is carried out, and so are all before it in its partition. It names a key
// and not an offset, so that it also holds in a mirror's copy, which has other offsets and lacks all deletions.
package erasures

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"

	"distributed-counter/likes"
)

const version, markKey = 1, "done"

// Record is a request or a mark.
type Record struct {
	Version int      `json:"version"`
	Videos  []string `json:"videos,omitempty"`  // of a request
	Through string   `json:"through,omitempty"` // of a mark
}

// Request returns the record of a new request.
func Request(videos []string) (key, value []byte) {
	return []byte(rand.Text()), encode(Record{Videos: videos})
}

// Mark returns the record which says that the requests up to the one with a key are carried out.
func Mark(through string) (key, value []byte) {
	return []byte(markKey), encode(Record{Through: through})
}

func encode(r Record) []byte {
	r.Version = version
	value, _ := json.Marshal(r) // no field can fail
	return value
}

// ErrNewer is the error for a record of a later release, which must not be skipped.
var ErrNewer = errors.New("a later release has written it")

// Parse parses a record. Any error but [ErrNewer] means that another program has written it.
func Parse(key, value []byte) (Record, error) {
	var r Record
	err := json.Unmarshal(value, &r)
	isMark := string(key) == markKey
	switch {
	case r.Version > version:
		return Record{}, ErrNewer
	case err != nil:
		return Record{}, fmt.Errorf("parse the value: %w", err)
	case r.Version != version || len(key) == 0 || isMark != (r.Through != "") || isMark != (len(r.Videos) == 0):
		return Record{}, errors.New("it is neither a request nor a mark")
	}
	for _, v := range r.Videos {
		if err := likes.CheckVideoID([]byte(v)); err != nil {
			return Record{}, err
		}
	}
	return r, nil
}
