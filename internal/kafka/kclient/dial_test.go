package kclient

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

type countedConn struct {
	net.Conn
	open *atomic.Int32
}

func (c countedConn) Close() error {
	c.open.Add(-1)
	return nil
}

func TestAnyAddressWillDo(t *testing.T) {
	for addrs, want := range map[string]error{
		"good good":                          nil,
		"gone gone gone gone gone gone good": nil,
		"refused slow gone":                  nil,
		"slow good":                          nil,
		"gone refused":                       syscall.ECONNREFUSED,
		"gone gone":                          context.DeadlineExceeded,
	} {
		synctest.Test(t, func(t *testing.T) {
			var open atomic.Int32
			connect := func(ctx context.Context, _, addr string) (net.Conn, error) {
				switch addr {
				case "gone":
					<-ctx.Done()
					return nil, ctx.Err()
				case "refused":
					return nil, syscall.ECONNREFUSED
				case "slow":
					time.Sleep(900 * time.Millisecond)
				}
				open.Add(1)
				return countedConn{open: &open}, nil
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			conn, err := first(ctx, connect, "tcp", strings.Fields(addrs))
			if err == nil {
				conn.Close()
			}
			time.Sleep(time.Minute)
			if !errors.Is(err, want) || open.Load() != 0 {
				t.Errorf("%s: %v with %d connections left open, want %v and none", addrs, err, open.Load(), want)
			}
		})
	}
}
