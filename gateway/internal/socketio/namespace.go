package socketio

import (
	"maps"
	"runtime"
	"slices"
	"sync"
)

// Namespace is a Socket.IO namespace. A client enters each namespace separately. The methods may be
// called at any time and from any goroutine.
type Namespace struct {
	server  *Server
	name    string
	handler Handler

	// mu guards what follows, and the fields rooms and roomless of each Socket. No other lock is
	// taken while it is held.
	mu    sync.Mutex
	all   room
	rooms map[string]*room // holds only rooms that have members
}

// room is a set of sockets.
type room struct {
	members map[*Socket]struct{}
	list    []*Socket // an immutable copy of the members; set to nil when the members change
}

func newNamespace(server *Server, name string, handler Handler) *Namespace {
	return &Namespace{server: server, name: name, handler: handler, rooms: make(map[string]*room)}
}

// Send queues m for every socket in the room and returns the number of these sockets. It
// never waits for a client.
//
// Deprecated: rooms remain only for compatibility. Keep a set of sockets, and use [Socket.Send].
func (n *Namespace) Send(room string, m Message) int {
	n.mu.Lock()
	r := n.rooms[room]
	var members []*Socket
	if r != nil {
		members = r.snapshot()
	}
	n.mu.Unlock()
	return send(members, m)
}

// Broadcast queues m for every socket in the namespace and returns their number. If
// Handler.Connect is still running for a socket, the socket receives m once Connect has accepted it.
//
// Deprecated: keep a set of sockets, and use [Socket.Send].
func (n *Namespace) Broadcast(m Message) int {
	n.mu.Lock()
	members := n.all.snapshot()
	n.mu.Unlock()
	return send(members, m)
}

// leastPerGoroutine is the smallest number of members for which it is worth starting a goroutine. A
// message to a large room is sent by several goroutines.
const leastPerGoroutine = 128

func send(members []*Socket, m Message) int {
	n := len(members)
	if n < 2*leastPerGoroutine {
		for _, s := range members {
			s.Send(m)
		}
		return n
	}
	var sending sync.WaitGroup
	parts := min(n/leastPerGoroutine, runtime.GOMAXPROCS(0))
	for i := range parts {
		sending.Go(func() {
			for _, s := range members[i*n/parts : (i+1)*n/parts] {
				s.Send(m)
			}
		})
	}
	sending.Wait()
	return n
}

// Size returns the number of sockets in the room.
//
// Deprecated: rooms remain only for compatibility. Keep a set of sockets, and use [Socket.Send].
func (n *Namespace) Size(room string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r := n.rooms[room]; r != nil {
		return len(r.members)
	}
	return 0
}

// Rooms returns the names of the rooms that have members, sorted.
//
// Deprecated: rooms remain only for compatibility. Keep a set of sockets, and use [Socket.Send].
func (n *Namespace) Rooms() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Sorted(maps.Keys(n.rooms))
}

// enter adds s to the namespace.
func (n *Namespace) enter(s *Socket) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all.add(s)
}

// leave removes s from the namespace and its rooms. After that, s can enter no room.
func (n *Namespace) leave(s *Socket) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all.remove(s)
	n.setRooms(s, nil)
	s.rooms = nil
	s.roomless = true
}

// setRooms moves s into exactly the wanted rooms. The caller holds mu.
func (n *Namespace) setRooms(s *Socket, wanted map[string]struct{}) {
	if s.roomless {
		return
	}
	for name := range s.rooms {
		if _, stays := wanted[name]; !stays {
			n.quit(s, name)
		}
	}
	for name := range wanted {
		n.join(s, name)
	}
}

// join adds s to a room. The caller holds mu.
func (n *Namespace) join(s *Socket, name string) {
	if _, is := s.rooms[name]; is || s.roomless {
		return
	}
	if s.rooms == nil {
		s.rooms = make(map[string]struct{})
	}
	s.rooms[name] = struct{}{}
	r := n.rooms[name]
	if r == nil {
		r = new(room)
		n.rooms[name] = r
	}
	r.add(s)
}

// quit removes s from a room. The caller holds mu.
func (n *Namespace) quit(s *Socket, name string) {
	if _, is := s.rooms[name]; !is {
		return
	}
	delete(s.rooms, name)
	r := n.rooms[name]
	if r.remove(s); len(r.members) == 0 {
		delete(n.rooms, name)
	}
}

func (r *room) add(s *Socket) {
	if r.members == nil {
		r.members = make(map[*Socket]struct{})
	}
	r.members[s] = struct{}{}
	r.list = nil
}

func (r *room) remove(s *Socket) {
	delete(r.members, s)
	r.list = nil
}

// snapshot returns the members. The list is reused until the members change.
func (r *room) snapshot() []*Socket {
	if r.list == nil && len(r.members) > 0 {
		r.list = slices.Collect(maps.Keys(r.members))
	}
	return r.list
}
