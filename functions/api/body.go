package api

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/rawjson"
)

// maxBody is the greatest length of a like's body, in bytes. A like needs no body;
// one is accepted because some clients send one. For example, this project replaces an older program whose
// web page sends "{}".
const maxBody = 64 << 10

var errLikeTooLarge = respond.NewError(http.StatusRequestEntityTooLarge,
	fmt.Sprintf("the request body is too large, and a like needs no body: send none, or at most %d bytes",
		maxBody))

// readBody returns a body of up to [maxBody] bytes, or nil if it is what clients send in place of none. The content
// type is ignored, because navigator.sendBeacon can send any type, and some tools send a type without a body.
func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if r.ContentLength > maxBody {
		return nil, errLikeTooLarge
	}
	if r.Body == nil || r.Body == http.NoBody {
		return nil, nil
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, errLikeTooLarge
	}
	if err != nil {
		return nil, respond.NewError(http.StatusBadRequest, "the body ended early: send all of it, or none")
	}
	switch string(bytes.TrimSpace(body)) {
	case "", "{}", "null", `""`:
		return nil, nil
	}
	return body, nil
}

// checkLikeBody refuses a body that says more than "one like". Any other member could ask for another figure, as
// {"isLiked":false} does.
func checkLikeBody(w http.ResponseWriter, r *http.Request) error {
	body, err := readBody(w, r)
	if body == nil || string(body) == "count=1" {
		return err
	}
	if body, err = decodeJSON(body); err == nil {
		err = rawjson.Members(body, func(name, value []byte) error {
			if string(name) == "page" || string(name) == "count" && string(rawjson.TrimZeroFraction(value)) == "1" {
				return nil
			}
			return fmt.Errorf("the member '%.40s' has no effect", name)
		})
	}
	if err != nil {
		return respond.NewError(http.StatusBadRequest,
			err.Error()+`: this route takes no body, {} or {"count":1}`+likeHint)
	}
	return nil
}

// checkErasureBody refuses any body in the erasure of a viewer, since a body can only mean "less than all".
func checkErasureBody(w http.ResponseWriter, r *http.Request) error {
	body, err := readBody(w, r)
	if body == nil {
		return err
	}
	return respond.NewError(http.StatusBadRequest, "this route takes no body"+erasureHint)
}
