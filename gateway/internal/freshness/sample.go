package freshness

import (
	"cmp"
	"maps"
	"time"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
)

// sample holds the offsets that Kafka reported at an instant, or a moment later.
type sample struct {
	at time.Time
	// These three fields are about the topics that the feed reads. The field 'results' holds
	// the end offsets. The field 'readable' holds the last stable offsets, up to which the feed
	// can read. The field 'read' holds the offset of the next record to read in each partition.
	results, readable, read kclient.Offsets
	// finals holds the end offsets of the topics of final counts. Once the feed has caught up, these topics are in
	// neither 'results' nor 'readable', since only the history waits for them.
	finals kclient.Offsets
	kept   kclient.Offsets // the offsets before which the history has all final counts
	// The fields below are about the processors. A field is nil if its topic or group
	// does not exist yet, if the gateway has no permission to see it, or if Config.Group
	// is empty.
	ingestion   kclient.Offsets // ends of the ingestion topic, including records of open transactions
	partitioned kclient.Offsets // the offsets that PARTITION has reached in the ingestion topic
	repartition kclient.Offsets // ends of the repartition topic
	counted     kclient.Offsets // the offsets that COUNT has reached in the repartition topic
	intents     kclient.Offsets // last stable offsets of the topic of intents; also nil if viewers are off
	applied     kclient.Offsets // the offsets that VIEWER has reached in that topic
	intentsID   string          // the id of the topic to which all of these offsets belong, in hex, or ""
	sent        kclient.Offsets // the offsets in the repartition topic up to which COUNT has sent running counts

	appliedNotes offsetNotes   // the metadata of VIEWER's offsets
	staffed      bool          // the groups of PARTITION and COUNT are known to have members
	grace        time.Duration // of the processors, or 0 if they do not note it
	published    time.Time     // COUNT has published all panes before it; zero unless each task notes that
}

// shown returns the offsets up to which the running counts include the repartition topic. For a processor that does
// not note them, they are those that it has read.
func (s *sample) shown() kclient.Offsets {
	shown := maps.Clone(s.counted)
	for at, sent := range s.sent {
		if counted, ok := shown[at]; ok {
			shown[at] = min(sent, counted)
		}
	}
	return shown
}

// atRest reports whether nothing waits anywhere, so that no offset changes unless a topic grows.
func (s *sample) atRest() bool {
	return s.partitioned != nil && s.counted != nil && s.applied.Cover(s.intents) && s.partitioned.Cover(s.ingestion) &&
		s.counted.Cover(s.repartition) && s.sent.Cover(s.repartition) && s.read.Cover(s.results) &&
		s.read.Cover(s.finals)
}

// addProgress adds how far the feed has read. It sets the topics of final counts apart from the topic live.
func (s *sample) addProgress(p Progress, live string) {
	s.read, s.finals = p.Read, make(kclient.Offsets)
	for at, end := range s.results {
		if at.Topic == live {
			continue
		}
		s.finals[at] = end
		if p.CaughtUp {
			delete(s.results, at)
			delete(s.readable, at)
		}
	}
}

// defaultGrace is assumed for processors that do not note theirs.
const defaultGrace = 5 * time.Second

// due returns the end of the last pane whose grace is over at an instant.
func (s *sample) due(at time.Time, pane time.Duration) time.Time {
	return paneStart(at.Add(-cmp.Or(s.grace, defaultGrace)), pane)
}

func paneStart(at time.Time, pane time.Duration) time.Time {
	return likes.PaneOf(at.UnixMilli(), pane).Start(pane)
}
