// Package procedure names the numbered procedures of the manual, for the messages that point to them.
package procedure

import (
	"strconv"
	"strings"
)

// Page is the page that has all procedures.
const Page = "docs/troubleshooting.md"

// Name is the heading of a procedure.
type Name string

// The procedures.
const (
	CountAgain        Name = "Count again without a store"
	RebuildTopics     Name = "Rebuild topics from the stores"
	RestorePartitions Name = "Return to the previous number of partitions"
	RewritePairs      Name = "Write the pairs again"
	FillNewTopic      Name = "Fill a new topic of pairs"
	MovePairs         Name = "Move misplaced pairs"
)

// Values are the shell variables in a procedure's commands. The manual names no topic itself, because a default name
// may be that of another fleet in the same cluster.
type Values struct {
	Broker     string
	Live       string   // the topic of running counts
	Topics     []string // those that the procedure deletes or fills
	Group      string   // the consumer group that it deletes
	Partitions int      // the new number, if it resizes
}

// With returns the advice to follow the procedure. It ends with the values, in a form that a shell takes.
func (n Name) With(v Values) string {
	words := []string{`follow "` + string(n) + `" in ` + Page + ", with"}
	set := func(name, value string) {
		if value != "" {
			words = append(words, name+"="+quote(value))
		}
	}
	set("BROKER", v.Broker)
	set("LIVE", v.Live)
	set("TOPICS", strings.Join(v.Topics, ","))
	set("GROUP", v.Group)
	if v.Partitions > 0 {
		set("PARTITIONS", strconv.Itoa(v.Partitions))
	}
	return strings.Join(words, " ")
}

func quote(value string) string { return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'" }
