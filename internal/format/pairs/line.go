package pairs

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
)

// ReadLines is the protocol to which a request for [ReadPath] may ask to upgrade, since HTTP costs more than the read
// itself. If it has an answer, a processor may send 101, and then the answer as a line. From then on, the gateway sends
// a query's line and the processor an answer's line, in turn.
const ReadLines = "viewer-reads/1"

// AppendLine appends the line of a query: its JSON without the videos, and each video after a tab. The videos must be
// valid ids, which have no control characters.
func (q Query) AppendLine(b []byte) []byte {
	videos := q.Videos
	q.Videos = nil
	head, _ := json.Marshal(q) // no field can fail
	b = append(b, head...)
	for _, video := range videos {
		b = append(append(b, '\t'), video...)
	}
	return append(b, '\n')
}

// ParseQueryLine parses what [Query.AppendLine] appends, without the end of the line.
func ParseQueryLine(line []byte) (q Query, err error) {
	head, videos, has := bytes.Cut(line, []byte{'\t'})
	if err = json.Unmarshal(head, &q); has {
		q.Videos = strings.Split(string(videos), "\t")
	}
	return q, err
}

// AppendLine appends the line of an answer: the status that HTTP would have, a space, and the JSON.
func (a Answer) AppendLine(b []byte, status int) []byte {
	body, _ := json.Marshal(a) // no field can fail
	b = append(strconv.AppendInt(b, int64(status), 10), ' ')
	return append(append(b, body...), '\n')
}

// ParseAnswerLine parses what [Answer.AppendLine] appends, without the end of the line.
func ParseAnswerLine(line []byte) (status int, a Answer, err error) {
	head, body, _ := bytes.Cut(line, []byte{' '})
	if status, err = strconv.Atoi(string(head)); err == nil {
		err = json.Unmarshal(body, &a)
	}
	return status, a, err
}
