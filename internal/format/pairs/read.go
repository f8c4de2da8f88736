package pairs

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Receipt names the record of an intent. Clients treat its text as opaque.
type Receipt struct {
	Partition int32
	Offset    int64
	Topic     string // see [ShortID]; empty in a receipt of release 0.3.0, which fits any topic
}

// shortID is the number of bytes in a [ShortID].
const shortID = 4

// ShortID returns the beginning of a topic's id, in hex. It tells a topic of intents from that of another cluster,
// and from a deleted one of the same name, whose offsets mean something else.
func ShortID(id [16]byte) string { return hex.EncodeToString(id[:shortID]) }

func (r Receipt) String() string {
	if r.Topic == "" {
		return fmt.Sprintf("%d.%d", r.Partition, r.Offset)
	}
	return fmt.Sprintf("%d.%d.%s", r.Partition, r.Offset, r.Topic)
}

// ParseReceipt parses what [Receipt.String] returns.
func ParseReceipt(text string) (Receipt, error) {
	partition, rest, _ := strings.Cut(text, ".")
	offset, topic, named := strings.Cut(rest, ".")
	id, errTopic := hex.DecodeString(topic)
	p, errPartition := strconv.ParseUint(partition, 10, 31)
	o, errOffset := strconv.ParseUint(offset, 10, 62)
	if errPartition != nil || errOffset != nil || errTopic != nil || named && len(id) != shortID {
		return Receipt{}, errors.New("not a receipt: send the member 'receipt' of a write's answer as it is")
	}
	return Receipt{int32(p), int64(o), hex.EncodeToString(id)}, nil
}

const (
	// ReadPath is where a processor's admin server takes a [Query] by POST, with [Config.Secret] as the bearer token.
	// It answers 200 with an [Answer], 401 for a wrong secret, 409 if it reads another topic than [Query.Topic],
	// 410 if the intent before [Query.Next] is lost, 421 if it has no store of the partition, and 503 if the store is
	// being restored, or has not reached [Query.Next] within ReadWait. Errors have a line of text.
	ReadPath = "/viewers/read"
	// ReadWait is how long a read waits for a write.
	ReadWait = time.Second
)

// Query asks a processor which of some videos a viewer likes or, without videos, for a page of the viewer's likes.
type Query struct {
	Topic     string   `json:"topic,omitempty"` // the [ShortID] of the gateway's topic of intents; if empty, any
	Partition int32    `json:"partition"`
	Viewer    string   `json:"viewer"`
	Next      int64    `json:"next,omitempty"` // the answer must include all intents before this offset
	Videos    []string `json:"videos,omitempty"`
	Limit     int      `json:"limit,omitempty"` // of a page: 1 to MaxCheck
	After     *Liked   `json:"after,omitempty"` // the last entry of the previous page
}

// Liked is a video that a viewer likes. Lists are ordered by At, newest first, and then by Video.
type Liked struct {
	Video string `json:"video"`
	At    int64  `json:"at"` // in Unix milliseconds
}

// Answer answers a [Query]. For videos, Likes has those that are liked, in the order of the query.
type Answer struct {
	Likes []Liked `json:"likes"`
	More  bool    `json:"more,omitempty"` // another page follows
	AsOf  int64   `json:"as_of"`          // in Unix milliseconds: all intents from before then are included
	Stale bool    `json:"stale"`          // AsOf is more than a few seconds ago
	// Limit is set only for a query with Next whose answer may lack a like.
	Limit *Limit `json:"limit,omitempty"`
}

// Limit is a limit that a viewer has reached, so that new likes are dropped.
type Limit struct {
	Likes int   `json:"likes"`           // how many it allows
	Until int64 `json:"until,omitempty"` // in Unix milliseconds: the end of an hourly limit's hour; 0 for [MaxPairs]
}
