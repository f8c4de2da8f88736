package status

import (
	"fmt"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/schema"
)

// retentionProblems reports the topics of likes and intents that processors do not trim, as their notes say.
func (s *sight) retentionProblems(add, warn adder) {
	for _, stage := range s.stages {
		if stage.name == StageCount {
			continue
		}
		noted := offsetmeta.Parse(stage.committed[0].Metadata)
		age, expires := retention.Expires(noted.Retention)
		what := fmt.Sprintf("Kafka deletes %s from %s after %v, even if they are not counted", stage.input(), stage.topic, age)
		command := func() string {
			return schema.AlterCommand(s.cfg.Brokers, stage.topic, "retention.ms", retention.Trimmed)
		}
		switch {
		case expires && noted.Refused:
			add("grant the processors' user Delete and AlterConfigs on that topic, and wait a minute; "+
				"or grant only Delete, and run "+command(),
				"%s, and it does not let processors take the deleting over", what)
		case expires:
			remedy := "run " + command()
			if keep, _ := noted.Duration(retention.Setting); keep < age {
				remedy = fmt.Sprintf("to keep counted ones as long, first set %s=%v on all processors; then %s", retention.Setting, age, remedy)
			}
			warn("unless you want that, let processors delete only what is counted: "+remedy, "%s", what)
		case noted.Refused:
			add("grant the processors' user Delete on that topic, and wait a minute; if it has that, their log names the error",
				"%s only grows, because processors cannot delete what they have counted", stage.topic)
		}
	}
}
