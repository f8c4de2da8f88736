package api

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"unicode/utf8"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/rawjson"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// batchItem is one element of a batch: one like, or several likes of the same video.
type batchItem struct {
	video, key []byte // may alias the body; key is nil if there is none
	ticket     []byte
	count      int64 // negative for likes taken back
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
	var faults []respond.Item
	body, err := decodeJSON(body)
	if err == nil {
		err = rawjson.Members(body, func(name, value []byte) error {
			if string(name) != "likes" {
				return fmt.Errorf("the body has the unknown member %.40q", name)
			}
			return rawjson.Elements(value, func(i int, value []byte) error {
				if i == maxBatch {
					return fmt.Errorf("the batch has more than %d likes", maxBatch)
				}
				item, err := parseItem(value)
				if err != nil {
					faults = append(faults, respond.Item{Index: i, Detail: lineOf(body, value) + err.Error()})
				}
				items = append(items, item)
				return nil
			})
		})
	}
	if err == nil && len(faults) == 0 {
		faults = reusedKeys(items)
	}
	switch {
	case err != nil:
		return nil, respond.NewError(http.StatusBadRequest, err.Error()+batchForm)
	case len(items) == 0:
		return nil, respond.NewError(http.StatusBadRequest, "the batch has no likes"+batchForm)
	case len(faults) > 0:
		return nil, respond.Error{Status: http.StatusBadRequest, Items: faults,
			Detail: fmt.Sprintf("%d of %d likes are invalid, so no like of the batch is stored: "+
				"the member 'errors' lists each invalid like with its index and the reason", len(faults), len(items))}
	}
	return items, nil
}

// decodeJSON returns a body as valid JSON in UTF-8. It copies only a body with a byte order mark or a fault.
func decodeJSON(body []byte) ([]byte, error) {
	if utf8.Valid(body) && rawjson.Valid(body) {
		return body, nil
	}
	wasUTF8 := utf8.Valid(body)
	body, err := io.ReadAll(text.NewReader(bytes.NewReader(body)))
	if err != nil {
		return nil, fmt.Errorf("the body is not UTF-8: %w", err)
	}
	// UTF-16's decoder writes it for half of a character, so two ids could become one. A body has no other free text.
	if !wasUTF8 && bytes.ContainsRune(body, utf8.RuneError) {
		return nil, errors.New("an id has U+FFFD, or half of a character; if that is meant, send UTF-8")
	}
	if err := rawjson.SyntaxError(body); err != nil {
		return nil, fmt.Errorf("the body is not JSON: %w", err)
	}
	return body, nil
}

// lineOf returns a prefix such as "line 3: " for a slice of the body, or "" in the first line.
func lineOf(body, part []byte) string {
	if before := bytes.Count(body[:cap(body)-cap(part)], []byte("\n")); before > 0 {
		return fmt.Sprintf("line %d: ", before+1)
	}
	return ""
}

// reusedKeys returns a fault for each item that has the video and the key of an earlier one, but another count. The
// processors would drop such an item as a repetition.
func reusedKeys(items []batchItem) (faults []respond.Item) {
	if !slices.ContainsFunc(items, func(item batchItem) bool { return item.count != items[0].count }) {
		return nil
	}
	keyed := make([]int, 0, len(items))
	for i := range items {
		if items[i].key != nil {
			keyed = append(keyed, i)
		}
	}
	compare := func(a, b int) int {
		if c := bytes.Compare(items[a].key, items[b].key); c != 0 {
			return c
		}
		return bytes.Compare(items[a].video, items[b].video)
	}
	slices.SortFunc(keyed, func(a, b int) int { return cmp.Or(compare(a, b), a-b) })
	first := -1
	for _, i := range keyed {
		if first < 0 || compare(first, i) != 0 {
			first = i
		} else if items[i].count != items[first].count {
			faults = append(faults, respond.Item{Index: i, Detail: fmt.Sprintf(
				"the like at index %d has the same video and key, but another count: give each a key of its own", first)})
		}
	}
	slices.SortFunc(faults, func(a, b respond.Item) int { return a.Index - b.Index })
	return faults
}

func parseItem(value []byte) (batchItem, error) {
	item := batchItem{count: 1}
	err := rawjson.Members(value, func(name, value []byte) (err error) {
		switch string(name) {
		case "video":
			item.video, err = rawjson.StringOrInteger(value)
		case "key":
			if item.key, err = rawjson.String(value); err == nil {
				item.key, err = storedKey(item.key)
			}
		case "ticket":
			item.ticket, err = rawjson.String(value)
		case "count":
			item.count, err = likes.ParseCount(rawjson.TrimZeroFraction(value))
		default:
			err = errors.New("a like in a batch has no such member; its members are 'video', 'key', 'count' and 'ticket'")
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
