package status

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/schema"
)

// retentionProblems reports the topics that may lose records or only grow, as the processors' notes say.
func (s *sight) retentionProblems(add, warn adder) {
	keeps := make(map[string]time.Duration) // by stage
	for i := range s.stages {
		for _, r := range s.retentionsOf(&s.stages[i]) {
			keeps[s.stages[i].name], _ = retention.Keeps(r.MS, r.Keep)
			for _, a := range r.Advice(s.cfg.Brokers) {
				report := warn
				if a.Problem {
					report = add
				}
				report(a.Remedy, "%s", a.What)
			}
		}
	}
	if likes, intents := keeps[StagePartition], keeps[StageViewer]; 0 < likes && likes < intents {
		same := schema.AlterCommand(s.cfg.Brokers, s.cfg.Topics.Ingestion, schema.ByAge, retention.Mark(intents, 0))
		warn("if you want that, run "+same+"; otherwise give the topic of viewers' requests the retention.ms of the likes",
			"counted likes stay for %v instead of %v, because they must outlast viewers' requests", intents, likes)
	}
}

// retentionsOf returns what a stage has noted of its input, or, for COUNT, of the topics of final counts.
func (s *sight) retentionsOf(stage *stage) (all []schema.Retention) {
	noted := stage.committed[0]
	if stage.name == StageCount {
		for i, topic := range s.cfg.Topics.Aggregations {
			if i < len(noted.Bytes) {
				all = append(all, schema.Retention{Topic: topic, Bytes: noted.Bytes[i]})
			}
		}
		return all
	}
	r := schema.Retention{Topic: stage.topic, Bytes: -1, MS: noted.Retention, Refused: noted.Refused}
	r.Keep, _ = noted.Duration(retention.Setting)
	if len(noted.Bytes) > 0 {
		r.Bytes = noted.Bytes[0]
	}
	// Only the processor that looks first sees that a change was undone.
	for _, p := range slices.Sorted(maps.Keys(stage.committed)) {
		r.Obstacle = cmp.Or(r.Obstacle, stage.committed[p].Obstacle)
	}
	return []schema.Retention{r}
}
