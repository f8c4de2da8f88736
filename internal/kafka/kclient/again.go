package kclient

import (
	"errors"
	"net"
	"time"
)

// AskAgain repeats a question to a coordinator for a few seconds, while it fails for lack of a connection.
//
// For DescribeGroups, OffsetFetch and DescribeTransactions, a client asks only one address where the coordinator is.
// That may be a gone seed, or a broker that nobody needs. Each further try goes to the next address.
func AskAgain[T any](ask func() (T, error)) (T, error) {
	const mostTries, within = 8, 5 * time.Second
	began := time.Now()
	for tries := 1; ; tries++ {
		answer, err := ask()
		if !isUnconnected(err) || tries == mostTries || time.Since(began) >= within {
			return answer, err
		}
	}
}

func isUnconnected(err error) bool {
	_, ofNetwork := errors.AsType[*net.OpError](err)
	return ofNetwork || errors.Is(err, net.ErrClosed)
}
