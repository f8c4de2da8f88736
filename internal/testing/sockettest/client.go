package sockettest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/gorilla/websocket"
)

// Options configure a Client.
type Options struct {
	// URL is the server's URL, such as "ws://host/socket.io/".
	URL string
	// Dial opens the connection. By default it connects to the host of the URL.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// Auth is the payload of the client's CONNECT packet. If Auth is nil, that packet has no payload.
	Auth any
	// Compress makes the client offer compression (permessage-deflate) to the server.
	Compress bool
	// ReadBuffer is the size of the read buffer in bytes; 4,096 by default. Tests with many
	// idle clients should set a smaller size to save memory.
	ReadBuffer int
}

// Client is one WebSocket connection to the main namespace. It reads only during calls of its methods.
// After the client has connected, only Next and NextWithin answer pings. At most
// one goroutine at a time may read from a Client, and at most one may write to it.
type Client struct {
	// Conn is the connection, for tests that violate the protocol.
	Conn *websocket.Conn
	// ID is the sid from the answer to CONNECT.
	ID string
}

// Event is an event from the server.
type Event struct {
	Name string
	Args []json.RawMessage
}

// RefusedError is the server's CONNECT_ERROR.
type RefusedError struct {
	Message string          `json:"message"`
	Data    json.RawMessage `json:"data"`
}

// Error implements error.
func (e *RefusedError) Error() string { return "refused: " + e.Message }

// Connect opens a WebSocket and enters the main namespace. If the server refuses that, the error
// is a *RefusedError.
func Connect(ctx context.Context, o Options) (*Client, error) {
	c, err := Open(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := c.enter(o.Auth); err != nil {
		_ = c.Close()
		return nil, fmt.Errorf("connect to the namespace: %w", err)
	}
	return c, nil
}

// Open opens a WebSocket and reads the open packet, but does not enter a namespace.
func Open(ctx context.Context, o Options) (*Client, error) {
	dialer := websocket.Dialer{
		NetDialContext:    o.Dial,
		EnableCompression: o.Compress,
		ReadBufferSize:    o.ReadBuffer,
		WriteBufferSize:   256,
	}
	url := o.URL + "?EIO=4&transport=websocket"
	conn, _, err := dialer.DialContext(ctx, url, nil) //nolint:bodyclose // the library closes it
	if err != nil {
		return nil, fmt.Errorf("open a WebSocket: %w", err)
	}
	c := &Client{Conn: conn}
	text, err := c.ReadText()
	if err == nil && !strings.HasPrefix(text, "0{") {
		err = fmt.Errorf("got %q, want an open packet", text)
	}
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("handshake: %w", err)
	}
	return c, nil
}

func (c *Client) enter(auth any) error {
	connect := []byte("40")
	if auth != nil {
		data, err := json.Marshal(auth)
		if err != nil {
			return err
		}
		connect = append(connect, data...)
	}
	if err := c.SendText(string(connect)); err != nil {
		return err
	}
	for {
		text, err := c.ReadText()
		switch {
		case err != nil:
			return err
		case strings.HasPrefix(text, "40"):
			var confirmed struct{ SID string }
			err := json.Unmarshal([]byte(text[2:]), &confirmed)
			c.ID = confirmed.SID
			return err
		case strings.HasPrefix(text, "44"):
			refused := new(RefusedError)
			if err := json.Unmarshal([]byte(text[2:]), refused); err != nil {
				return err
			}
			return refused
		case text != "2":
			return fmt.Errorf("got %q before the answer to CONNECT", text)
		}
		if err := c.SendText("3"); err != nil {
			return err
		}
	}
}

// Emit sends an event.
func (c *Client) Emit(event string, args ...any) error {
	data, err := json.Marshal(append([]any{event}, args...))
	if err != nil {
		return fmt.Errorf("emit %s: %w", event, err)
	}
	return c.SendText("42" + string(data))
}

// Next waits for the next event, and answers pings until then. When the server closes the
// connection, the error is a *websocket.CloseError.
func (c *Client) Next() (Event, error) {
	for {
		text, err := c.ReadText()
		if err != nil {
			return Event{}, err
		}
		switch {
		case text == "2":
			if err := c.SendText("3"); err != nil {
				return Event{}, err
			}
		case text == "41":
			return Event{}, errors.New("disconnected from the namespace")
		case strings.HasPrefix(text, "42"):
			return parseEvent(text[2:])
		default:
			return Event{}, fmt.Errorf("got %q, want an event", text)
		}
	}
}

// NextWithin is like Next, but fails if no event arrives within d.
// After such a timeout, the client cannot be used.
func (c *Client) NextWithin(d time.Duration) (Event, error) {
	if err := c.Conn.SetReadDeadline(time.Now().Add(d)); err != nil {
		return Event{}, err
	}
	defer c.Conn.SetReadDeadline(time.Time{})
	return c.Next()
}

func parseEvent(text string) (Event, error) {
	var values []json.RawMessage
	if err := json.Unmarshal([]byte(text), &values); err != nil {
		return Event{}, fmt.Errorf("event %q: not an array: %w", text, err)
	}
	if len(values) == 0 {
		return Event{}, fmt.Errorf("event %q: no name", text)
	}
	e := Event{Args: values[1:]}
	if err := json.Unmarshal(bytes.TrimSpace(values[0]), &e.Name); err != nil {
		return Event{}, fmt.Errorf("event name: %w", err)
	}
	return e, nil
}

// ReadText waits for the next frame and returns the packet as it is on the wire.
func (c *Client) ReadText() (string, error) {
	_, data, err := c.Conn.ReadMessage()
	return string(data), err
}

// SendText sends a packet unchanged.
func (c *Client) SendText(packet string) error {
	return c.Conn.WriteMessage(websocket.TextMessage, []byte(packet))
}

// Close closes the connection without a close frame.
func (c *Client) Close() error { return c.Conn.Close() }
