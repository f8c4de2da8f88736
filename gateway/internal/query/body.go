package query

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/rawjson"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// These are the limits of a body with a list of videos.
const (
	MaxListed = 20_000  // ids
	maxBody   = 8 << 20 // bytes; enough for the longest ids, even if JSON escapes all that is not ASCII
)

// ListMember is the member of a body that has its list of videos.
const ListMember = "videos"

var errLargeBody = respond.NewError(http.StatusRequestEntityTooLarge, fmt.Sprintf(
	"a request has at most %d videos and %d bytes: send several, and add their figures up", MaxListed, maxBody))

// ReadBody reads a JSON object. It returns the ids of [ListMember], which is required, and the other members as the
// arguments of the given parameters. It passes over those that are null, and refuses any unknown member.
func ReadBody(w http.ResponseWriter, r *http.Request, members []Parameter) (ids []likes.VideoID, q Args, err error) {
	body, err := io.ReadAll(text.NewReader(http.MaxBytesReader(w, r.Body, maxBody)))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, nil, errLargeBody
	}
	if err == nil {
		err = rawjson.SyntaxError(body)
	}
	if err == nil {
		ids, q, err = parseBody(body, members)
	}
	if err != nil && !errors.As(err, new(respond.Error)) {
		err = BadRequest(`%v: send JSON such as {"%s":["cat","dog"]}`, err, ListMember)
	}
	return ids, q, err
}

// DiscardBody reads what is left of a body. A client that sends all before it reads would otherwise see a broken
// connection in place of a refusal.
func DiscardBody(r *http.Request) { _, _ = io.CopyN(io.Discard, r.Body, maxBody) }

func parseBody(body []byte, members []Parameter) (ids []likes.VideoID, q Args, err error) {
	var names []string
	for _, p := range members {
		names = append(names, p.Name)
	}
	err = rawjson.Members(body, func(name, value []byte) (err error) {
		switch {
		case !slices.Contains(names, string(name)):
			return BadRequest("there is no member '%.40s': the body takes only %s", name, strings.Join(names, ", "))
		case string(value) == "null":
		case string(name) == ListMember:
			ids, err = parseList(value)
		default:
			value, err = rawjson.StringOrInteger(rawjson.TrimZeroFraction(value))
			q = append(q, Arg{Name: string(name), Value: string(value)})
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
	if err == nil && ids == nil {
		err = fmt.Errorf("the member '%s' is missing", ListMember)
	}
	return ids, q, err
}

// parseList returns the ids of a JSON array. The result is not nil.
func parseList(array []byte) ([]likes.VideoID, error) {
	ids := []likes.VideoID{}
	err := rawjson.Elements(array, func(i int, value []byte) error {
		if i == MaxListed {
			return errLargeBody
		}
		id, err := rawjson.StringOrInteger(value)
		if err == nil {
			err = likes.CheckVideoID(id)
		}
		if err != nil {
			return fmt.Errorf("the id at index %d: %w", i, err)
		}
		ids = append(ids, likes.VideoID(id))
		return nil
	})
	return ids, err
}
