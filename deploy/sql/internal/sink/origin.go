package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// lastCopy stops all writing, because a new pass would delete rows that Kafka may have lost.
const lastCopy = "the tables may have the last copy of some likes, so nothing more is written"

const lastCopyRemedy = "if KAFKA_BROKERS or a topic's name is wrong, correct it; " +
	"otherwise save the tables as CSV, and import what the fleet lacks, " +
	"as docs/reference/sql.md#bring-likes-back-from-the-tables shows; " +
	`then run "DELETE FROM likes_progress" in the database, and the program replaces the rows with the fleet's`

// checkOrigins refuses to write if a mirror has rows from topics that are gone. It returns the ids of the mirrors'
// topics and origins, as far as Kafka shows them.
func (s *sink) checkOrigins(ctx context.Context, client kmsg.Requestor, st *status) (map[string]string, error) {
	ids := make(map[string]string)
	for _, m := range s.mirrors {
		ours, err := s.db.ownTables(ctx, st, m.layout(), progressTable)
		if err != nil {
			return nil, err
		}
		if m.ifPresent && !slices.ContainsFunc(ours, func(l layout) bool { return l.name == m.table }) {
			continue // the brokers would log a denial
		}
		topics, err := listTopics(ctx, client, slices.Compact([]string{m.origin, m.topic})...)
		if err != nil {
			return nil, err
		}
		for _, t := range topics {
			if t.ErrorCode == 0 {
				ids[*t.Topic] = fmt.Sprintf("%x", t.TopicID)
			}
		}
		if len(ours) < 2 {
			continue
		}
		topic, err := m.replacedOrigin(ctx, s.db, st, ids)
		if err != nil && !isDenied(err) { // a table that we may not read is not written either
			return nil, err
		}
		if topic != "" {
			refusal := refusef("%s: the topic %s is a new one since the table %s was filled: %s",
				lastCopy, topic, m.table, lastCopyRemedy)
			s.refused.Store(refusal)
			return nil, refusal
		}
	}
	return ids, nil
}

// replacedOrigin returns the topic whose id shows that the mirror's rows are from another fleet, or "".
func (m *mirror) replacedOrigin(ctx context.Context, db *database, st *status, ids map[string]string) (string, error) {
	p, err := m.storedProgress(ctx, db, st)
	if err != nil || p.version == 0 {
		return "", err
	}
	topic, id := m.origin, p.Origin
	if id == "" { // without an origin, a resize cannot be told from a loss
		topic = m.topic
		id, _, _ = strings.Cut(p.Source, "/")
	}
	if now, exists := ids[topic]; !exists || now == id {
		return "", nil
	}
	rows, err := db.transact(ctx, st, verbatim(m.anyRow()))
	if len(rows) == 0 {
		return "", err
	}
	return topic, nil
}

// listTopics asks Kafka itself, whereas kadm would answer from its cache.
func listTopics(ctx context.Context, client kmsg.Requestor, names ...string) ([]kmsg.MetadataResponseTopic, error) {
	request := kmsg.NewPtrMetadataRequest()
	for _, name := range names {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	answer, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("describe the topic: %w", err)
	}
	return answer.Topics, nil
}
