package catalog

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxPage is the greatest number of videos in one answer.
const MaxPage = 10_000

// maxIDs is the greatest number of ids in one request for the list.
const maxIDs = 200

// listQuery holds the parameters of GET /videos/metadata.
type listQuery struct {
	offset, limit int
	search        string
	ids           []string // nil stands for all videos
}

var listParameters = []string{"offset", "limit", "q", "ids"}

func parseListQuery(raw string) (listQuery, error) {
	values, err := listValues(raw)
	if err != nil {
		return listQuery{}, err
	}
	q := listQuery{search: values.Get("q"), ids: values["ids"]}
	if len(q.ids) > maxIDs {
		return q, fmt.Errorf("%d ids: send at most %d in one request", len(q.ids), maxIDs)
	}
	number := func(name string, least, most, otherwise int) (int, error) {
		text := strings.TrimSpace(values.Get(name))
		if text == "" {
			return otherwise, nil
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < least || n > most {
			return 0, fmt.Errorf("%s is %.40q: expected an integer from %d to %d", name, text, least, most)
		}
		return n, nil
	}
	var badLimit error
	q.offset, err = number("offset", 0, math.MaxInt32, 0)
	q.limit, badLimit = number("limit", 1, MaxPage, MaxPage)
	return q, cmp.Or(err, badLimit)
}

// listValues decodes the parameters that the list knows. Unlike [url.ParseQuery], it ignores the others even if they
// are malformed, and takes a semicolon as text.
func listValues(raw string) (url.Values, error) {
	values := url.Values{}
	for pair := range strings.SplitSeq(raw, "&") {
		name, value, _ := strings.Cut(pair, "=")
		name, _ = url.QueryUnescape(name)
		name, _, _ = strings.Cut(name, "[") // axios, jQuery and PHP send ids[]=a or ids[0]=a
		i := slices.IndexFunc(listParameters, func(known string) bool { return strings.EqualFold(known, name) })
		if i < 0 {
			continue
		}
		value, err := url.QueryUnescape(value)
		switch {
		case name != listParameters[i]:
			return nil, fmt.Errorf("there is no parameter %q: write %q", name, listParameters[i])
		case err != nil || !utf8.ValidString(value):
			return nil, fmt.Errorf("%s is not percent-encoded UTF-8: write a percent sign as %%25", name)
		case name != "ids" && values.Has(name) && values.Get(name) != value:
			return nil, fmt.Errorf("%s appears twice with different values: send one", name)
		}
		values.Add(name, value)
	}
	return values, nil
}

// encode returns the query of a URL. It writes a space as %20, which no gateway takes for a plus sign.
func (q listQuery) encode() string {
	values := url.Values{"offset": {strconv.Itoa(q.offset)}, "limit": {strconv.Itoa(q.limit)}, "ids": q.ids}
	if q.search != "" {
		values.Set("q", q.search)
	}
	return strings.ReplaceAll(values.Encode(), "+", "%20")
}
