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

	"distributed-counter/internal/http/respond"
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

// Parameters are the names that [Server.Serve] reads from a query.
var Parameters = []string{"offset", "limit", "q", "ids"}

func parseListQuery(raw string) (listQuery, error) {
	values := url.Values{}
	for name, value := range respond.Parameters(raw) {
		value, err := url.QueryUnescape(value)
		switch {
		case !slices.Contains(Parameters, name):
		case err != nil || !utf8.ValidString(value):
			return listQuery{}, fmt.Errorf("%s: expected percent-encoded UTF-8: write a percent sign as %%25", name)
		case name != "ids" && values.Has(name) && values.Get(name) != value:
			return listQuery{}, fmt.Errorf("%s: given more than once, with different values: expected one value", name)
		default:
			values.Add(name, value)
		}
	}
	if n := len(values["ids"]); n > maxIDs {
		return listQuery{}, fmt.Errorf("ids: expected at most %d in one request, not %d", maxIDs, n)
	}
	number := func(name string, least, most, otherwise int) (int, error) {
		text := strings.TrimSpace(values.Get(name))
		if text == "" {
			return otherwise, nil
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < least || n > most {
			return 0, fmt.Errorf("%s: expected an integer from %d to %d", name, least, most)
		}
		return n, nil
	}
	offset, offsetErr := number("offset", 0, math.MaxInt32, 0)
	limit, limitErr := number("limit", 1, MaxPage, MaxPage)
	return listQuery{offset, limit, values.Get("q"), values["ids"]}, cmp.Or(offsetErr, limitErr)
}

// encode returns the query of a URL. It writes a space as %20, which no gateway takes for a plus sign.
func (q listQuery) encode() string {
	values := url.Values{"offset": {strconv.Itoa(q.offset)}, "limit": {strconv.Itoa(q.limit)}, "ids": q.ids}
	if q.search != "" {
		values.Set("q", q.search)
	}
	return strings.ReplaceAll(values.Encode(), "+", "%20")
}
