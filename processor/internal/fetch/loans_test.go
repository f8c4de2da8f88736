//go:build checkloans

package fetch

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The client's records are overwritten too, because few tests have the backlog that the decoder needs.
func TestBriefRecordsAreOverwrittenByTheNextTake(t *testing.T) {
	memory, err := newReaderMemory(1 << 20)
	if err != nil {
		t.Fatal(err)
	}
	for _, brief := range []bool{true, false} {
		s := &Subscription{r: &Reader{Memory: memory}, brief: brief,
			queue: []Fetched{{Records: []*kgo.Record{{Offset: 7, Value: []byte("cat")}}}}}
		record := s.Take().Records[0]
		value := record.Value
		s.Take()
		if overwritten := record.Offset != 7; overwritten != brief || string(value) != "cat" {
			t.Errorf("brief %v: the offset is %d, and the value %q", brief, record.Offset, value)
		}
	}
}
