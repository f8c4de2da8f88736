package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/transaction"
)

// Brokers limit the timeouts of sessions and transactions. If they refuse a default timeout, the processor adopts a
// timeout that they allow. The processor first reads the limit from a broker's settings, and tries that value. This can
// fail, for example if the processor lacks the permission to read the settings. The processor then tries the values
// below in order. The processor never replaces a timeout that the operator has set.
var (
	sessionSteps = []time.Duration{
		10 * time.Second, 15 * time.Second, 20 * time.Second, 30 * time.Second, 45 * time.Second,
		time.Minute, 2 * time.Minute, 5 * time.Minute, 5 * time.Second, 3 * time.Second, time.Second,
	}
	transactionSteps = []time.Duration{5 * time.Second, 3 * time.Second, 2 * time.Second, time.Second}
)

const (
	// boundsTimeout bounds the request for a broker's settings. It is short, so that the caller still has time to try
	// the values in sessionSteps or transactionSteps.
	boundsTimeout = requestTimeout / 4
	// sessionAgain is the time between two searches for a session timeout.
	sessionAgain = 10 * time.Second
)

// adoptedTimeouts are the timeouts that replace the defaults, in nanoseconds. A field is 0
// until the brokers refuse the corresponding default.
type adoptedTimeouts struct{ session, transaction atomic.Int64 }

// errSessionChanged makes [Run] begin again, since a client cannot change its session timeout.
var errSessionChanged = errors.New("the session timeout has changed")

func (w *worker) sessionTimeout() time.Duration {
	return cmp.Or(w.cfg.SessionTimeout, time.Duration(w.cfg.adopted.session.Load()), sessionTimeout)
}

// watchSession waits until a group refuses the default session timeout. Then it looks for
// a timeout that both groups allow, and sends errSessionChanged on the channel fatal.
func (w *worker) watchSession(ctx context.Context, members []*member, fatal chan<- error) {
	for {
		select {
		case <-w.sessionRefused:
		case <-ctx.Done():
			return
		}
		refused := w.sessionTimeout()
		allowed, err := w.findSession(ctx, members)
		if err == nil && allowed != refused {
			w.cfg.adopted.session.Store(int64(allowed))
			w.logAdopted("COUNTER_SESSION_TIMEOUT", refused, allowed)
			select {
			case fatal <- errSessionChanged:
			default: // the process is already ending
			}
			return
		}
		if errors.Is(err, kerr.InvalidSessionTimeout) && w.news("session timeout", "refused") {
			w.cfg.Log.Warn("cannot find a session timeout that the brokers allow", "err", withSessionRemedy(err))
		}
		sleep(ctx, sessionAgain)
	}
}

// findSession returns a session timeout that the groups of all members allow.
func (w *worker) findSession(ctx context.Context, members []*member) (timeout time.Duration, err error) {
	bounds := w.brokerBounds(ctx)
	nearest := max(sessionTimeout, bounds["group.min.session.timeout.ms"])
	nearest = min(nearest, cmp.Or(bounds["group.max.session.timeout.ms"], nearest))
	for _, timeout = range append([]time.Duration{nearest}, sessionSteps...) {
		for _, m := range members {
			if err = w.trySession(ctx, m.stage.group, timeout); err != nil {
				break
			}
		}
		if !errors.Is(err, kerr.InvalidSessionTimeout) {
			break
		}
	}
	return timeout, err
}

// trySession returns nil if a group allows a session timeout. It asks to join under a member id that
// the group has never given out. The request therefore always fails, and the group does not change. Brokers check
// the timeout before they check the member id, so the kind of error shows whether they allow the timeout.
func (w *worker) trySession(ctx context.Context, group string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.ProtocolType = group, "no-member", "consumer"
	req.SessionTimeoutMillis = int32(timeout.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "none"}}
	resp, err := req.RequestWith(ctx, w.client)
	if err != nil {
		return err
	}
	err = kerr.ErrorForCode(resp.ErrorCode)
	if errors.Is(err, kerr.InvalidSessionTimeout) || kerr.IsRetriable(err) {
		return err
	}
	return nil
}

func withSessionRemedy(err error) error {
	return fmt.Errorf("%w: set COUNTER_SESSION_TIMEOUT to what the brokers allow, from group.min.session.timeout.ms to group.max.session.timeout.ms", err)
}

// openProducer calls [transaction.Fence]. If the brokers refuse the default transaction timeout,
// openProducer tries shorter ones, and keeps the first that they allow.
func (w *worker) openProducer(ctx context.Context, cl *kgo.Client, id string) (*transaction.Producer, error) {
	adopted := &w.cfg.adopted.transaction
	before := adopted.Load()
	refused := cmp.Or(w.cfg.TransactionTimeout, time.Duration(before), transactionTimeout)
	txn, err := transaction.Fence(ctx, cl, transaction.Config{ID: id, Timeout: refused})
	if w.cfg.TransactionTimeout != 0 || !errors.Is(err, kerr.InvalidTransactionTimeout) {
		return txn, err
	}
	bound := w.brokerBounds(ctx)["transaction.max.timeout.ms"]
	for _, timeout := range append([]time.Duration{bound}, transactionSteps...) {
		if timeout <= 0 || timeout >= refused {
			continue
		}
		txn, err = transaction.Fence(ctx, cl, transaction.Config{ID: id, Timeout: timeout})
		if err == nil && adopted.CompareAndSwap(before, int64(timeout)) { // only one task logs the change
			w.logAdopted("COUNTER_TRANSACTION_TIMEOUT", refused, timeout)
		}
		if !errors.Is(err, kerr.InvalidTransactionTimeout) {
			break
		}
	}
	return txn, err
}

// brokerBounds returns the numeric settings of one broker by name, read as milliseconds. The result is empty if the
// settings cannot be read.
func (w *worker) brokerBounds(ctx context.Context) map[string]time.Duration {
	ctx, cancel := context.WithTimeout(ctx, boundsTimeout)
	defer cancel()
	brokers, err := w.admin.ListBrokers(ctx)
	if err != nil || len(brokers) == 0 {
		return nil
	}
	described, _ := w.admin.DescribeBrokerConfigs(ctx, brokers[0].NodeID) // on error, callers try fixed values
	bounds := make(map[string]time.Duration)
	for _, broker := range described {
		for _, c := range broker.Configs {
			if ms, err := strconv.ParseInt(c.MaybeValue(), 10, 32); err == nil {
				bounds[c.Key] = time.Duration(ms) * time.Millisecond
			}
		}
	}
	return bounds
}

func (w *worker) logAdopted(setting string, refused, allowed time.Duration) {
	w.cfg.Log.Warn("the brokers refuse a default timeout: using one that they allow",
		"setting", setting, "refused", refused, "timeout", allowed)
}
