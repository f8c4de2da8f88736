package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"unicode/utf8"

	"distributed-counter/likes"
)

// batchItem is one element of a batch: one like, or several likes of the same video.
type batchItem struct {
	video, key []byte // may alias the body; key is nil if there is none
	count      int64  // negative for likes taken back
}

// itemError describes what is wrong with one item. It is part of the answer to a bad batch.
type itemError struct {
	Index  int    `json:"index"`
	Detail string `json:"detail"`
}

// batchForm is appended to each error message about a request body that is not a batch of likes.
const batchForm = `: send {"likes":[{"video":"cat","key":"k1","count":1},…]} with 1 to 500 likes; key and count may be left out`

// parseBatch parses the body of a batch, and checks every item. Its error lists all
// bad items with their indexes.
//
// parseBatch does not decode with encoding/json, which would accept repeated members, names in the
// wrong letter case, and null for any value. That package would also replace bytes that are not
// UTF-8. A client's mistake could then silently store a like that the client did not intend.
func parseBatch(body []byte) ([]batchItem, error) {
	items := make([]batchItem, 0, 16)
	var faults []itemError
	err := validJSON(body)
	if err == nil {
		err = members(body, func(name string, value []byte) error {
			if name != "likes" {
				return fmt.Errorf("the body has the unknown member %.40q", name)
			}
			return elements(value, func(i int, value []byte) error {
				if i == maxBatch {
					return fmt.Errorf("the batch has more than %d likes", maxBatch)
				}
				item, err := parseItem(value)
				if err != nil {
					faults = append(faults, itemError{i, err.Error()})
				}
				items = append(items, item)
				return nil
			})
		})
	}
	switch {
	case err != nil:
		return nil, problem{status: http.StatusBadRequest, detail: err.Error() + batchForm}
	case len(items) == 0:
		return nil, problem{status: http.StatusBadRequest, detail: "the batch has no likes" + batchForm}
	case len(faults) > 0:
		return nil, problem{status: http.StatusBadRequest, errors: faults,
			detail: fmt.Sprintf("%d of %d likes are invalid, so no like of the batch is stored: "+
				"the member 'errors' lists each invalid like with its index and the reason", len(faults), len(items))}
	}
	return items, nil
}

func validJSON(text []byte) error {
	switch {
	case !utf8.Valid(text):
		return errors.New("the body is not UTF-8")
	case !json.Valid(text):
		return errors.New("the body is not JSON")
	}
	return nil
}

func parseItem(value []byte) (batchItem, error) {
	item := batchItem{count: 1}
	err := members(value, func(name string, value []byte) (err error) {
		switch name {
		case "video":
			item.video, err = parseString(value)
		case "key":
			if item.key, err = parseString(value); err == nil {
				err = likes.CheckKey(item.key)
			}
		case "count":
			item.count, err = likes.ParseCount(value)
		default:
			err = errors.New("a like in a batch has no such member; its members are 'video', 'key' and 'count'")
		}
		if err != nil {
			return fmt.Errorf("%.40q: %w", name, err)
		}
		return nil
	})
	if err == nil {
		err = likes.CheckAddressableID(item.video)
	}
	return item, err
}
