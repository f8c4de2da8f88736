package schema

import (
	"fmt"
	"time"

	"distributed-counter/internal/kafka/retention"
)

// Retention is what processors know of the deleting in a topic of likes, intents or final counts. They note it in their
// offsets, so that "counter status" gives the advice of their log without reading any topic's settings.
type Retention struct {
	Topic string
	Bytes int64 // the topic's retention.bytes; -1 means no limit

	// The rest is zero for a topic of final counts.
	MS       string        // the topic's retention.ms
	Keep     time.Duration // the processors' [retention.Setting]
	Refused  bool          // Kafka does not let the processors' user delete records, or change the topic
	Obstacle string        // [Policy], [Reverted] or ""
}

// These are the obstacles to a lasting [retention.Mark], apart from permissions.
const (
	Policy   = "policy"   // the brokers refuse so long a retention
	Reverted = "reverted" // another program has lately undone the mark
)

// Advice says how a topic may lose records or grow without bound, and what to do about it.
type Advice struct {
	What, Remedy string
	Problem      bool // nobody can have meant it so
}

const inTheTool = "; if a tool such as Strimzi or Terraform manages the topic, change it there"

// Advice returns what an operator has to know. No remedy shortens the time for which counted records stay.
func (r Retention) Advice(brokers []string) (all []Advice) {
	if a := r.adviceOnAge(brokers); a.What != "" {
		all = append(all, a)
	}
	if r.Bytes >= 0 {
		all = append(all, Advice{
			What: fmt.Sprintf("Kafka deletes the oldest records of %s once a partition has %d bytes, even if they are not read yet",
				r.Topic, r.Bytes),
			Remedy: "unless you want that, run " + AlterCommand(brokers, r.Topic, BySize, forever) + inTheTool,
		})
	}
	return all
}

func (r Retention) adviceOnAge(brokers []string) Advice {
	age, expires := retention.Expires(r.MS)
	_, trims := retention.Keeps(r.MS, r.Keep)
	mark := retention.Mark(age, r.Keep)
	command := func() string { return AlterCommand(brokers, r.Topic, ByAge, mark) }
	deletes := fmt.Sprintf("Kafka deletes records of %s after %v, even if they are not counted", r.Topic, age)
	switch {
	case expires && r.Refused:
		return Advice{deletes + ", and it does not let processors take the deleting over",
			"grant the processors' user Delete and AlterConfigs on that topic, and wait a minute; " +
				"or grant only Delete, and run " + command(), true}
	case expires && r.Obstacle == Policy:
		return Advice{deletes + ", and a policy of the brokers refuses a longer retention",
			fmt.Sprintf("let no outage of the processors last that long, or have the policy allow %s=%s, and wait a minute",
				ByAge, mark), false}
	case expires:
		return Advice{deletes,
			"unless you want that, let processors delete only what is counted, and no sooner: run " + command() + inTheTool, false}
	case r.Refused:
		return Advice{r.Topic + " only grows, because processors cannot delete what they have counted",
			"grant the processors' user Delete on that topic, and wait a minute; if it has that, their log names the error", true}
	case trims && r.Obstacle == Reverted:
		return Advice{
			fmt.Sprintf("another program keeps setting %s of %s back, so Kafka would delete uncounted records in an outage of the processors",
				ByAge, r.Topic),
			fmt.Sprintf("set %s=%s in the tool that manages the topic, such as Strimzi or Terraform, and wait an hour",
				ByAge, r.MS), false}
	}
	return Advice{}
}
