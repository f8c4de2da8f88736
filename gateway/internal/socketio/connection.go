package socketio

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// These errors report that a client has violated the protocol.
var (
	errOrder      = errors.New("packet out of order")
	errAttachment = errors.New("the client sent an attachment that no packet had announced")
	errSize       = errors.New("the attachments of a packet exceed the maximum payload")
)

// connection represents one client, with all namespaces that it has entered. The methods
// of engineio.Receiver are called one at a time.
type connection struct {
	server  *Server
	session *engineio.Session

	partial     *packet // the packet that waits for its attachments, or nil
	attachments [][]byte
	size        int   // bytes in attachments
	held        int64 // the bytes that the unfinished packet has added to server.unfinished

	sockets []*Socket // the last socket of each namespace that the client has entered
}

// Receive implements engineio.Receiver.
func (c *connection) Receive(binary bool, data []byte) error {
	if binary {
		return c.attachment(data)
	}
	if c.partial != nil {
		return fmt.Errorf("%w: the client sent text while an attachment was expected", errOrder)
	}
	p, err := parsePacket(data)
	if err != nil {
		return err
	}
	if p.Attachments > 0 {
		p.Data = bytes.Clone(p.Data) // without a copy, the whole body of a POST would stay in memory
		c.partial = &p
		c.hold(len(p.Data))
		return nil
	}
	return c.handle(&p, nil)
}

func (c *connection) attachment(data []byte) error {
	if c.partial == nil {
		return errAttachment
	}
	if c.size += len(data); c.size > c.session.MaxPayload() {
		return errSize
	}
	c.attachments = append(c.attachments, data)
	if len(c.attachments) < c.partial.Attachments {
		c.hold(len(data))
		return nil
	}
	p, attachments := c.partial, c.attachments
	c.release()
	return c.handle(p, attachments)
}

// hold records that the unfinished packet, which waits for its attachments, takes n more bytes. If the unfinished
// packets of all clients together exceed Config.Engine.MaxReadBytes, hold ends the session. This limit is needed
// because a client can keep an unfinished packet in memory for as long as it answers pings.
func (c *connection) hold(n int) {
	c.held += int64(n)
	if c.server.unfinished.Add(int64(n)) > c.session.MaxReadBytes() {
		c.session.Close(engineio.Overloaded)
	}
}

// release drops the packet that waits for its attachments, if there is one.
func (c *connection) release() {
	c.server.unfinished.Add(-c.held)
	c.partial, c.attachments, c.size, c.held = nil, nil, 0, 0
}

// handle handles a packet whose attachments are complete.
func (c *connection) handle(p *packet, attachments [][]byte) error {
	if p.binary() {
		if err := checkPlaceholders(p.Data, len(attachments)); err != nil {
			return err
		}
	}
	s := c.socket(p.Namespace)
	if p.Type == typeConnect {
		if s != nil && !s.left() {
			return fmt.Errorf("%w: the client sent a second CONNECT for the same namespace", errOrder)
		}
		c.connect(p)
		return nil
	}
	if s == nil {
		return fmt.Errorf("%w: the client used a namespace without sending CONNECT first", errOrder)
	}
	switch p.Type {
	case typeDisconnect:
		s.leave(ClientDisconnect)
		return nil
	case typeEvent, typeBinaryEvent:
		return s.event(p, attachments)
	case typeAck, typeBinaryAck: // this server requests no acknowledgements, so it only checks the packet
		_, err := p.values()
		return err
	}
	return fmt.Errorf("%w: the client sent CONNECT_ERROR, which only a server may send", errOrder)
}

// connect answers a CONNECT.
func (c *connection) connect(p *packet) {
	ns := c.server.namespaces[p.Namespace]
	if ns == nil {
		c.refuse(p.Namespace, "Invalid namespace")
		return
	}
	s := newSocket(ns, c)
	if err := ns.handler.Connect(s, p.Data); err != nil {
		s.drop()
		c.refuse(p.Namespace, err.Error())
		return
	}
	c.add(s)
	c.session.Establish(true)
	s.enter()
}

func (c *connection) refuse(namespace, message string) {
	data, err := marshal(map[string]string{"message": message})
	if err != nil {
		panic("socketio: cannot encode the reason for a refusal as JSON: " + err.Error())
	}
	p := packet{Type: typeConnectError, Namespace: namespace, Data: data}
	c.session.Send(p.message(nil))
}

// Closed implements engineio.Receiver.
func (c *connection) Closed(reason engineio.Reason) {
	c.release()
	for _, s := range c.sockets {
		s.leave(reason)
	}
}

// socket returns the client's last socket in a namespace, or nil if there never was one.
func (c *connection) socket(namespace string) *Socket {
	for _, s := range c.sockets {
		if s.namespace.name == namespace {
			return s
		}
	}
	return nil
}

// add adds s to the connection. If the connection has an earlier socket in the same namespace, s replaces it.
func (c *connection) add(s *Socket) {
	for i, old := range c.sockets {
		if old.namespace == s.namespace {
			c.sockets[i] = s
			return
		}
	}
	c.sockets = append(c.sockets, s)
}

// idle reports whether the client is in no namespace.
func (c *connection) idle() bool {
	return !slices.ContainsFunc(c.sockets, func(s *Socket) bool { return !s.left() })
}

// message returns p as a message of an Engine.IO session.
func (p *packet) message(attachments [][]byte) *engineio.Message {
	return engineio.NewMessage("", p.parts(attachments)...)
}

func (p *packet) parts(attachments [][]byte) []engineio.Part {
	p.Attachments = len(attachments)
	parts := make([]engineio.Part, 1, 1+len(attachments))
	parts[0].Data = p.AppendTo(nil)
	for _, a := range attachments {
		parts = append(parts, engineio.Part{Binary: true, Data: a})
	}
	return parts
}

// eventPacket returns the packet of an event. The attachments are sent after it.
func eventPacket(namespace, event string, payload Payload) (*packet, error) {
	name, err := marshal(event)
	if err != nil {
		return nil, fmt.Errorf("event name: %w", err)
	}
	p := &packet{Type: typeEvent, Namespace: namespace}
	if len(payload.Attachments) > 0 {
		p.Type = typeBinaryEvent
	}
	p.Data = array(append([]json.RawMessage{name}, payload.Args...)...)
	return p, nil
}
