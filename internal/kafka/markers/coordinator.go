package markers

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Last is what a coordinator knows of the newest transaction with an id. It is zero if the id is unknown.
type Last struct {
	Producer int64
	Epoch    int16
	State    string
}

// LastOf reads a coordinator's answer about one id. While markers are still due, the error is
// [kerr.ConcurrentTransactions], and the caller should ask again.
func LastOf(resp *kmsg.DescribeTransactionsResponse) (Last, error) {
	for _, t := range resp.TransactionStates {
		switch {
		case strings.HasPrefix(t.State, "Prepare"):
			return Last{}, kerr.ConcurrentTransactions
		case t.ErrorCode == 0:
			return Last{t.ProducerID, t.ProducerEpoch, t.State}, nil
		case t.ErrorCode != kerr.TransactionalIDNotFound.Code:
			return Last{}, kerr.ErrorForCode(t.ErrorCode)
		}
	}
	return Last{}, nil
}

// OutcomeOf returns the outcome of the records that a task's producer wrote in an epoch, if the coordinator shows it.
// With KIP-890, epochs are unique: the end of a transaction raises the epoch by one. Only after a commit does a task
// go on in that epoch.
func (l Last) OutcomeOf(producer int64, epoch int16, unique bool) Outcome {
	switch {
	case l.Producer != producer || l.Epoch != epoch+1:
	case l.State == "CompleteCommit" || l.State == "Ongoing":
		return Committed
	case l.State == "CompleteAbort" && unique: // otherwise the epoch had commits before the abort
		return Aborted
	}
	return Unknown
}
