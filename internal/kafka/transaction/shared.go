package transaction

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Leaders lets the producers of a process share their routine look-ups of leaders. An answer lists all partitions of
// its topics, so with one producer for each partition, the cost of look-ups would grow with the square of their number.
// The zero value is ready for use.
type Leaders struct {
	lookUps sync.Map // the last lookUp, by the names of its topics
}

// lookUp is an answer of the brokers, which nobody changes.
type lookUp struct {
	asked time.Time
	resp  *kmsg.MetadataResponse
}

// recent returns a look-up of some topics that began after the given time, and is still good for a while.
func (l *Leaders) recent(names string, after time.Time) (lookUp, bool) {
	if l == nil {
		return lookUp{}, false
	}
	stored, _ := l.lookUps.Load(names)
	last, _ := stored.(lookUp)
	return last, last.asked.After(after) && time.Since(last.asked) < topicsFor/2
}

func (l *Leaders) share(names string, last lookUp) {
	if l != nil {
		l.lookUps.Store(names, last)
	}
}
