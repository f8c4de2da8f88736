package resize_test

import (
	"bytes"
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// rottingConn simulates damage. While the field "rots" is true, the connection changes a byte
// in each record of the video "rotten".
type rottingConn struct {
	net.Conn
	rots *atomic.Bool
}

func (c rottingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.rots.Load() {
		copy(b, bytes.ReplaceAll(b[:n], []byte("rotten"), []byte("rottEn")))
	}
	return n, err
}

// A resize refuses to copy a damaged changelog, because the counts in the damaged batch would be lost
// when the old changelog is deleted. The error names two remedies. After either of them, the resize
// succeeds and no counts are lost.
func TestDamagedChangelog(t *testing.T) {
	race.SkipSlow(t)
	for remedy, follow := range map[string]func(*counter){
		"let another replica lead": func(*counter) {},
		"follow the remedy in their log": func(c *counter) { // the processors' log advises deleting the changelog
			if err := c.Kafka.DeleteTopic(c.Cfg.Topics.Changelog); err != nil {
				c.Fatal(err)
			}
			c.start()()
		},
	} {
		t.Run(remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCounter(t, 0)
				c.Cfg.CommitInterval, c.Cfg.LiveInterval = time.Second, time.Second // fewer commits save CPU time
				like := func() {
					c.Produce(kgo.StringRecord("rotten"))
					c.sent++
				}
				stop := c.start()
				like()
				time.Sleep(3 * time.Minute) // wait until the like is published
				stop()
				var rots atomic.Bool
				r := c.open(kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
					conn, err := c.Kafka.Net.DialContext(ctx, network, addr)
					return rottingConn{conn, &rots}, err
				}))
				plan, err := r.Plan(t.Context(), 2)
				if err != nil {
					t.Fatal(err)
				}
				rots.Store(true)
				if err = r.Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), remedy) {
					t.Fatalf("the resize ended with %v, want an error with the remedy", err)
				}
				rots.Store(false)
				follow(c)
				if err := <-c.command(t.Context(), 2); err != nil {
					t.Fatal(err)
				}
				c.Cfg.RepartitionPartitions = 2
				like()
				c.finish()
			})
		})
	}
}
