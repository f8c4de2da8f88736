package recovery

import (
	"errors"
	"strings"
)

// Fact is a statement that is true or false.
type Fact string

// Facts has the facts that are known. A task leaves out those that cost a request or a scan, until it is asked.
type Facts map[Fact]bool

// Action is what a task does next.
type Action string

// These are the actions.
const (
	Gather   Action = "gather"    // find out whether the verdict's fact is true
	CatchUp  Action = "catch up"  // apply the changelog to the store
	Restore  Action = "restore"   // delete the store, and go on with an empty one
	SetAside Action = "set aside" // like Restore, but keep the store's folder
	Compare  Action = "compare"   // read the changelog's last position
	Fence    Action = "fence"     // fence again, and then compare
	Rewrite  Action = "rewrite"   // write the changelog from the store, and lead
	Begin    Action = "begin"     // write the first position, and lead
	Recount  Action = "recount"   // note in the position which final counts exist, and lead
	Resume   Action = "resume"    // lead from the changelog's last position
	Wait     Action = "wait"      // report the cause, and try again later
	Exit     Action = "exit"      // end the process
)

// Verdict is an action, and the fact that calls for it: the last condition of its rule.
type Verdict struct {
	Action Action
	Fact   Fact
}

// Table is a list of rules, of which the first that matches applies.
type Table []rule

type rule struct {
	when []Fact
	then Action
}

const negation = "not: "

func when(all ...Fact) []Fact { return all }
func not(f Fact) Fact         { return negation + f }

// Decide returns the verdict of the first rule whose conditions all hold. It reads them from left to right, and
// returns [Gather] at the first unknown one. So the order of a table is also the order of a task's requests.
func (t Table) Decide(facts Facts) Verdict {
rules:
	for _, r := range t {
		verdict := Verdict{Action: r.then}
		for _, condition := range r.when {
			name, negated := strings.CutPrefix(string(condition), negation)
			isTrue, known := facts[Fact(name)]
			if !known {
				return Verdict{Gather, Fact(name)}
			}
			if isTrue == negated {
				continue rules
			}
			verdict.Fact = condition
		}
		return verdict
	}
	panic("recovery: a table must end with a rule without conditions")
}

// Refused turns the result of a check into a fact: true for an error of type E, and false for nil. Any other error
// means that the check has failed, and is returned.
func Refused[E error](err error) (bool, error) {
	if errors.As(err, new(E)) {
		return true, nil
	}
	return false, err
}
