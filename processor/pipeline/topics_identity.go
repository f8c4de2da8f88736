package pipeline

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/window"
)

const (
	// identityInterval is the time between two checks for topics that were deleted or replaced.
	identityInterval = 5 * time.Second
	// missingFor is how long a topic has to be missing before processors create it. The delay gives an administrator
	// time to create the topic first.
	missingFor = 10 * time.Second
)

// topicsReplaced is the error that ends all work if topics were deleted. The work has to end because existing Kafka
// clients cannot continue with a topic that was created again. [Run] then starts over with new clients.
type topicsReplaced struct{ topics []string }

func (e *topicsReplaced) Error() string {
	return "these topics were deleted while the processor used them: " + strings.Join(e.topics, ", ")
}

// watchIdentity runs until ctx is done, and checks whether topics were deleted or "counter resize" has begun. In either
// case, it sends an error on the channel fatal and returns.
func (w *worker) watchIdentity(ctx context.Context, fatal chan<- error) {
	specs := w.cfg.schema().All()
	missing := make(map[string]time.Time) // for each missing topic, when its absence was first noticed
	for sleep(ctx, identityInterval) {
		asked, cancel := context.WithTimeout(ctx, requestTimeout)
		listed, err := w.listTopics(asked, specs)
		resize := w.checkResize(asked)
		cancel()
		if stop := (*stopError)(nil); errors.As(resize, &stop) {
			select {
			case fatal <- resize: // this process was suspended or cut off when the resize began
			default:
			}
			return
		}
		if err != nil {
			continue // other goroutines report what is wrong with Kafka
		}
		var replaced []string
		for _, s := range specs {
			topic := listed[s.Name]
			gone := errors.Is(topic.Err, kerr.UnknownTopicOrPartition)
			if !gone {
				delete(missing, s.Name)
			} else if missing[s.Name].IsZero() {
				missing[s.Name] = time.Now()
			}
			if gone && time.Since(missing[s.Name]) >= missingFor ||
				topic.Err == nil && topic.ID != (window.TopicID{}) && topic.ID != w.ids[s.Name] {
				replaced = append(replaced, s.Name)
			}
		}
		if len(replaced) > 0 {
			select {
			case fatal <- &topicsReplaced{replaced}:
			default: // the work is ending already
			}
			return
		}
	}
}

// checkCopy checks that a position was written for the changelog in which it was found. If
// the position names another changelog, then all topics were copied from elsewhere, for
// example by mirroring a cluster. The offsets in positions are valid only for the original
// topics. In that case checkCopy returns an error that ends the process.
func (w *worker) checkCopy(ctx context.Context, pos *window.Position) error {
	topic := w.cfg.Topics.Changelog
	if pos.To == w.ids[topic] {
		return nil
	}
	if err := w.checkReplaced(ctx, topic); err != nil {
		return err
	}
	return stopf("topic %s was copied from another topic, so the offsets that its records name are not valid here: stop the copying and all processors, and run counter adopt before you start the processors again", topic)
}

// checkReplaced returns a topicsReplaced error if a topic has been deleted and created again since this worker started.
// A starting task calls checkReplaced before writing a position. Without this check, the position could have the id of
// the deleted changelog, and checkCopy would later mistake the new changelog for a copy of the deleted one.
func (w *worker) checkReplaced(ctx context.Context, topic string) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed, err := w.admin.ListTopics(ctx, topic)
	if err != nil {
		return fmt.Errorf("list topic %s: %w", topic, err)
	}
	if listed[topic].ID != w.ids[topic] {
		return &topicsReplaced{[]string{topic}}
	}
	return nil
}
