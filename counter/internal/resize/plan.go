package resize

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"distributed-counter/likes"
)

// Step is a part of a resize.
type Step string

// The steps, in their order.
const (
	Drop    Step = "drop"    // delete the copy of the topics that an interrupted resize has left
	Copy    Step = "copy"    // copy the records of the topics
	Replace Step = "replace" // create the topics again, fill them from the copy, and delete the copy
)

// Plan is what a resize has to do.
type Plan struct {
	From  int    `json:"from"` // the old number of partitions
	To    int    `json:"to"`
	Steps []Step `json:"steps"` // empty if nothing is to be done
	// Interrupted is an earlier resize that was interrupted, or nil.
	Interrupted *Begun `json:"interrupted,omitempty"`
}

// Begun describes a resize that has begun.
type Begun struct {
	From int       `json:"from"`
	To   int       `json:"to"`
	At   time.Time `json:"at"`
	By   string    `json:"by,omitempty"`
}

// maxPartitions bounds the number of partitions. VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS
// has the same bound.
const maxPartitions = 1000

// found is what a resize finds in Kafka.
type found struct {
	members []string // the members of the processors' groups
	// Each of these fields is the number of partitions of a topic, or 0 if the topic does not exist.
	repartition, changelog, live int

	copied    bool // there is a copy, made by an earlier command
	complete  bool // the copy has everything
	untouched bool // none of the copied topics has been deleted or created again
	begun     *Begun
}

// plan decides what is to be done. Its error states why nothing can be done.
func (f *found) plan(to int, topics *likes.Topics) (*Plan, error) {
	if to < 1 || to > maxPartitions {
		return nil, fmt.Errorf("cannot resize to %d partitions: expected 1 to %d", to, maxPartitions)
	}
	if len(f.members) > 0 {
		return nil, fmt.Errorf("%w: %s", errRunning, strings.Join(f.members, ", "))
	}
	p := &Plan{From: min(f.repartition, f.changelog), To: to, Steps: []Step{}, Interrupted: f.begun}
	if f.complete && !(f.untouched && f.begun.From == to) {
		p.From, p.Steps = f.begun.From, []Step{Replace}
		return p, nil
	}
	switch {
	case f.repartition == 0 && f.changelog == 0:
		return nil, fmt.Errorf("there is no topic %s yet: processors create it with the number of partitions in VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS", topics.Repartition)
	case f.repartition == 0:
		return nil, fmt.Errorf("topic %s is missing: %s", topics.Repartition, settle)
	case f.changelog == 0:
		return nil, fmt.Errorf("topic %s is missing: %s", topics.Changelog, settle)
	case f.live == 0:
		return nil, fmt.Errorf("topic %s is missing: %s", topics.Live, settle)
	}
	if f.copied {
		p.Steps = append(p.Steps, Drop)
	}
	if p.From != to {
		p.Steps = append(p.Steps, Copy, Replace)
	}
	return p, nil
}

// errRunning is returned if the processors' groups still have members.
var errRunning = errors.New("processors are running, or were killed less than COUNTER_SESSION_TIMEOUT ago: stop them all first")

// settle is the remedy that an error gives if processors have to repair a topic before the resize.
const settle = `start the processors, wait until "counter status" finds nothing wrong, stop them, and try again`
