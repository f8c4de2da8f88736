package server_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/race"
)

// MaxPerAddress does not apply to a gateway's peers, because each peer forwards the polls
// of many clients.
func TestPeersAreNotBoundedAsOneAddress(t *testing.T) {
	race.SkipShort(t)
	if runtime.GOOS != "linux" {
		t.Skip("needs a network in which all of 127.0.0.0/8 is this machine")
	}
	const perAddress, clients = 4, 40
	f := newFleet(t, 2, func(c *server.Config) { c.MaxPerAddress = perAddress })
	f.running("cat", 1, 1)
	time.Sleep(time.Second)
	var polls sync.WaitGroup
	var registers []func()
	for i := range clients {
		dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+i))}, Timeout: 5 * time.Second}
		client := &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}, Timeout: time.Minute}
		sid := ""
		do := func(host, method, body string) (string, error) {
			req, err := http.NewRequestWithContext(context.Background(), method, "http://"+host+"/socket.io/?EIO=4&transport=polling"+sid, strings.NewReader(body))
			if err != nil {
				return "", err
			}
			resp, err := client.Do(req)
			if err != nil {
				return "", err
			}
			defer resp.Body.Close()
			text, err := io.ReadAll(resp.Body)
			if resp.StatusCode != http.StatusOK {
				err = fmt.Errorf("status %s: %s", resp.Status, text)
			}
			return string(text), err
		}
		home, away := f.peers[0], f.peers[1]
		text, err := do(home, "GET", "")
		if err != nil {
			t.Fatal(err)
		}
		sid = "&sid=" + decode[struct{ Sid string }](f.world, text[1:]).Sid
		for _, step := range []struct{ method, body string }{{"POST", "40"}, {"GET", ""}} {
			if _, err := do(home, step.method, step.body); err != nil {
				t.Fatalf("client %d: %v", i, err)
			}
		}
		polls.Go(func() { // each poll is answered only after its client has registered
			got := ""
			for range 20 { // on a busy machine, the state of the feed may change meanwhile
				text, err := do(away, "GET", "")
				if got += text; err != nil {
					t.Errorf("client %d: polled %q and error %v, want live_counts", i, got, err)
					return
				}
				if strings.Contains(text, "live_counts") {
					return
				}
			}
			t.Errorf("client %d: polled %q, want live_counts", i, got)
		})
		registers = append(registers, func() {
			if _, err := do(home, "POST", register("cat")); err != nil {
				t.Errorf("client %d: %v", i, err)
			}
		})
	}
	defer polls.Wait()
	f.settles(1, "likes_gateway_forwards", clients)
	for _, register := range registers {
		register()
	}
}
