package response

import (
	"strconv"
	"time"

	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// Likes is the response to GET /videos/{id}/likes.
type Likes struct {
	VideoCounts
	Counted *bool `json:"counted,omitempty"` // whether the writes of the request's receipts are counted
	Freshness
}

// Many is the response to GET /videos/likes.
type Many struct {
	Videos  []VideoCounts `json:"videos"`
	Counted *bool         `json:"counted,omitempty"` // whether the writes of the request's receipts are counted
	Freshness
}

// VideoCounts holds the counts of one video in a response.
type VideoCounts struct {
	ID    likes.VideoID `json:"id"`
	Total int64         `json:"total"`
	// Windows holds the counts of each window length, keyed by the window's name in likes.Windows.
	Windows map[string]WindowCounts `json:"windows"`
}

// WindowCounts holds two counts for one window length: the running count of the
// current window, and the final count of the last closed window that had likes.
type WindowCounts struct {
	Running Bounded `json:"running"`
	Final   *Closed `json:"final"` // null: no such window is known
}

// Bounded is the count of a window.
type Bounded struct {
	Count   uint64    `json:"count"`
	Unlikes uint64    `json:"unlikes,omitempty"`
	Start   time.Time `json:"start"`
	End     time.Time `json:"end"` // exclusive
}

// Closed is the final count of a window.
type Closed struct {
	Bounded
	Late  uint64 `json:"late"`
	Total int64  `json:"total"`
}

// ClosedOf returns a final count as responses have it.
func ClosedOf(f likes.Final) Closed {
	return Closed{Bounded{f.Count, f.Unlikes, f.Start, f.End}, f.Late, f.Total}
}

// Totals is the response to GET /totals, and the payload of the event "totals". A [TotalsJSON] writes it.
type Totals struct {
	Totals  map[string]int64 `json:"totals"`
	Counted *bool            `json:"counted,omitempty"` // whether the writes of the request's receipts are counted
	Freshness
}

// The answers that each page view needs are appended piece by piece, since reflection would take most of their time.
// The bytes are those that respond.Encode gives for the answers' types.

// Encode returns the response as JSON.
func (a Many) Encode() []byte {
	const typical = 720 // bytes of a video with all final counts
	b := append(make([]byte, 0, typical*len(a.Videos)), `{"videos":[`...)
	for i, v := range a.Videos {
		b = appendID(append(appendComma(b, i), `{"id":`...), v.ID)
		b = append(strconv.AppendInt(append(b, `,"total":`...), v.Total, 10), `,"windows":{`...)
		for k, name := range sortedWindows {
			b = append(append(append(appendComma(b, k), '"'), name...), `":`...)
			b = v.Windows[name].append(b)
		}
		b = append(b, "}}"...)
	}
	return a.appendEnd(appendCounted(append(b, ']'), a.Counted))
}

// sortedWindows holds the names of likes.Windows in the order of a map's keys in JSON.
var sortedWindows = [len(likes.Windows)]string{"10min", "1min", "5min"}

func (c WindowCounts) append(b []byte) []byte {
	b = c.Running.appendMembers(append(b, `{"running":{`...))
	if c.Final == nil {
		return append(b, `},"final":null}`...)
	}
	b = c.Final.appendMembers(append(b, `},"final":{`...))
	b = strconv.AppendUint(append(b, `,"late":`...), c.Final.Late, 10)
	return append(strconv.AppendInt(append(b, `,"total":`...), c.Final.Total, 10), "}}"...)
}

func (c Bounded) appendMembers(b []byte) []byte {
	b = strconv.AppendUint(append(b, `"count":`...), c.Count, 10)
	if c.Unlikes > 0 {
		b = strconv.AppendUint(append(b, `,"unlikes":`...), c.Unlikes, 10)
	}
	b = c.Start.AppendFormat(append(b, `,"start":"`...), time.RFC3339Nano)
	return append(c.End.AppendFormat(append(b, `","end":"`...), time.RFC3339Nano), '"')
}

// appendComma begins the ith entry of a list.
func appendComma(b []byte, i int) []byte {
	if i == 0 {
		return b
	}
	return append(b, ',')
}

func appendID(b []byte, id likes.VideoID) []byte {
	for _, c := range id {
		if c == '"' || c == '\\' || c == '\u2028' || c == '\u2029' {
			return append(b, respond.Encode(id)...)
		}
	}
	return append(append(append(b, '"'), id...), '"')
}

func appendCounted(b []byte, counted *bool) []byte {
	if counted == nil {
		return b
	}
	return strconv.AppendBool(append(b, `,"counted":`...), *counted)
}

// TotalsJSON is the unfinished JSON of a [Totals]. It is empty until it has a total.
type TotalsJSON []byte

// Add appends the total of a video.
func (b TotalsJSON) Add(id likes.VideoID, total int64) TotalsJSON {
	if len(b) > 0 {
		b = append(b, ',')
	}
	return strconv.AppendInt(append(appendID(b.begun(), id), ':'), total, 10)
}

// End returns the finished JSON.
func (b TotalsJSON) End(counted *bool, fresh Freshness) []byte {
	return fresh.appendEnd(appendCounted(append(b.begun(), '}'), counted))
}

func (b TotalsJSON) begun() []byte {
	if len(b) > 0 {
		return b
	}
	return append(b, `{"totals":{`...)
}
