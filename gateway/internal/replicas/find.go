package replicas

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"

	"distributed-counter/internal/wait"
)

// Run performs lookups on demand: in a lookup, it asks all peers for their names. When ctx is done, Run ends
// all tunnels of forwarded WebSockets, waits for them, and returns nil. It must be called once.
func (r *Replicas) Run(ctx context.Context) error {
	defer r.running.Wait()
	defer r.transport.CloseIdleConnections()
	defer r.end()
	for {
		select {
		case <-r.wanted:
		case <-ctx.Done():
			return nil
		}
		r.lookUp(ctx)
		if !wait.Sleep(ctx, lookupPause) { // limit the rate: a client may send any number of invented names
			return nil
		}
	}
}

// end ends all tunnels and requests, and prevents new ones from starting.
func (r *Replicas) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
}

// find returns the address of a replica, or "" if no peer has this name. If the name is unknown, find waits for
// a new lookup. A lookup that is already running is not enough, because the replica may have started a moment ago.
func (r *Replicas) find(ctx context.Context, name string) string {
	r.mu.Lock()
	addr, next := r.known[name], r.next
	r.mu.Unlock()
	if addr != "" || len(r.cfg.Peers) == 0 {
		return addr
	}
	r.want()
	limit := time.NewTimer(findTimeout)
	defer limit.Stop()
	select {
	case <-next:
	case <-limit.C:
	case <-ctx.Done():
	case <-r.stopping.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.known[name]
}

// want requests a lookup.
func (r *Replicas) want() {
	select {
	case r.wanted <- struct{}{}:
	default: // a lookup has already been requested
	}
}

func (r *Replicas) forget(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.known, name)
}

// lookUp requests the names of all peers. If a peer does not answer, its last known name is kept. If that peer is
// really gone, the next request that is forwarded to it fails to connect, and only then is the name forgotten.
func (r *Replicas) lookUp(ctx context.Context) {
	r.mu.Lock()
	ended, before := r.next, maps.Clone(r.known)
	r.next = make(chan struct{})
	r.mu.Unlock()
	defer close(ended)

	addresses := r.addresses(ctx)
	hosts := make(map[string]bool, len(addresses))
	for _, addr := range addresses {
		host, _, _ := net.SplitHostPort(addr) // cannot fail: net.JoinHostPort made the address
		hosts[host] = true
	}
	r.mu.Lock()
	r.hosts = hosts
	r.mu.Unlock()
	answers := make(map[string]string) // name by address
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, addr := range addresses {
		requests.Go(func() {
			name, err := r.nameOf(ctx, addr)
			if err != nil {
				r.cfg.Log.Debug("cannot get the name of a peer", "addr", addr, "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			answers[addr] = name
		})
	}
	requests.Wait()

	known := make(map[string]string)
	for name, addr := range before {
		if answers[addr] == "" {
			known[name] = addr
		}
	}
	for addr, name := range answers {
		known[name] = addr
	}
	for name := range known {
		if len(known) > 2*maxPeers && answers[known[name]] == "" { // bounds the map if addresses keep changing
			delete(known, name)
		}
	}
	r.mu.Lock()
	r.known = known
	r.mu.Unlock()
}

// addresses returns the current addresses of all peers. While DNS does not answer,
// it returns the last known addresses. Without them, the gateway would not recognize its peers,
// and would apply the connection limit for a single client to each peer.
func (r *Replicas) addresses(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	var all []string
	for _, peer := range r.cfg.Peers {
		host, port, _ := net.SplitHostPort(peer) // the settings have checked it
		hosts, err := r.lookUpHost(ctx, host)
		if err != nil {
			r.cfg.Log.Debug("cannot look up the address of a peer", "peer", peer, "err", err)
			hosts = r.resolved[peer]
		}
		r.resolved[peer] = hosts
		for _, h := range hosts {
			all = append(all, net.JoinHostPort(h, port))
		}
	}
	return all[:min(len(all), maxPeers)]
}

// nameOf returns the name of the gateway at an address.
func (r *Replicas) nameOf(ctx context.Context, addr string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/replica", nil)
	if err != nil {
		return "", err
	}
	resp, err := r.transport.RoundTrip(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	name, err := io.ReadAll(io.LimitReader(resp.Body, nameLength+1))
	switch {
	case err != nil:
		return "", err
	case resp.StatusCode != http.StatusOK:
		return "", fmt.Errorf("GET /replica was answered with status %d", resp.StatusCode)
	case len(name) != nameLength:
		return "", errors.New("the answer to GET /replica is not the name of a gateway")
	}
	return string(name), nil
}
