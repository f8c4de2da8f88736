package engineio

import (
	"cmp"
	"net/http"
	"time"
)

// These limits cannot be configured.
const (
	closeTimeout = time.Second            // the time allowed for writing the last frames of a session
	linger       = time.Second            // how long a polling client can fetch the last packet of an ended session
	noopDelay    = 100 * time.Millisecond // a GET that comes during an upgrade waits this long for the upgrade packet
	batchBytes   = 64 << 10               // bytes of one write or one response to a GET; a larger message is sent alone
	sendBuffer   = 64 << 10               // bytes that the kernel may hold for one WebSocket client
	readBuffer   = 512                    // bytes of the read buffer of an idle WebSocket
	freeBytes    = 4 << 10                // partly read messages up to this size do not count against MaxReadBytes
)

// Config configures a Server. Only Open is required. The server answers pages of any origin, so the
// caller must refuse the unwanted ones.
type Config struct {
	// Open is called with each new session before anything is read from the client. It returns the receiver of
	// the session's messages, and must not block.
	Open func(*Session) Receiver

	PingInterval   time.Duration // the time between a pong and the next ping; default 25 s
	PingTimeout    time.Duration // the longest wait for a pong; default 60 s, because browsers throttle hidden tabs
	UpgradeTimeout time.Duration // how long a new WebSocket may take to send the upgrade packet; default 10 s
	ConnectTimeout time.Duration // how long a new session may last without a call of Session.Establish; default 20 s
	WriteTimeout   time.Duration // a client is dropped if writing 64 KiB to it takes longer than this; default 10 s

	MaxPayload    int   // bytes in one message or one POST, after decompression; default 1,000,000
	MaxReadBytes  int64 // bytes of partly read messages of all clients together; default 64 MiB
	MaxQueue      int   // messages queued for one client; default 4,096
	MaxQueueBytes int   // bytes queued for one client; default 1 MiB
	// MaxQueuedBytes bounds the bytes queued for all clients together; default 128 MiB. While
	// this bound is exceeded, each client's queue is limited to the larger of
	// MaxQueuedBytes/MaxSessions bytes and 4 KiB.
	MaxQueuedBytes int64

	MaxSessions   int // sessions at the same time; default 20,000
	MaxPending    int // sessions not yet established; default 5,000
	MaxPerAddress int // sessions of one client address; 0 sets no bound

	PacketRate  int // packets per second from one client, on average; default 100
	PacketBurst int // packets from one client at once; default 1,000

	CompressFrom int // WebSocket messages of at least this many bytes are compressed; default 1,024

	// Replica is the first part of every session id (sid). If several servers share an address, set Replica to
	// the name of this server. The name may consist of letters, digits, "-" and "_".
	Replica string
	// Foreign, if not nil, serves a request whose sid does not begin with Replica. It
	// reports whether it has answered the request; if not, the sid is refused as unknown.
	Foreign func(w http.ResponseWriter, r *http.Request, sid string) bool
	// ClientAddress returns the client's address for MaxPerAddress. Without it, all clients have the same.
	ClientAddress func(*http.Request) string
}

// withDefaults returns c with defaults for the fields that are zero.
func (c Config) withDefaults() Config {
	c.PingInterval = cmp.Or(c.PingInterval, 25*time.Second)
	c.PingTimeout = cmp.Or(c.PingTimeout, 60*time.Second)
	c.UpgradeTimeout = cmp.Or(c.UpgradeTimeout, 10*time.Second)
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, 20*time.Second)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, 10*time.Second)
	c.MaxPayload = cmp.Or(c.MaxPayload, 1_000_000)
	c.MaxReadBytes = cmp.Or(c.MaxReadBytes, 64<<20)
	c.MaxQueue = cmp.Or(c.MaxQueue, 4_096)
	c.MaxQueueBytes = cmp.Or(c.MaxQueueBytes, 1<<20)
	c.MaxQueuedBytes = cmp.Or(c.MaxQueuedBytes, 128<<20)
	c.MaxSessions = cmp.Or(c.MaxSessions, 20_000)
	c.MaxPending = cmp.Or(c.MaxPending, 5_000)
	c.PacketRate = cmp.Or(c.PacketRate, 100)
	c.PacketBurst = cmp.Or(c.PacketBurst, 1_000)
	c.CompressFrom = cmp.Or(c.CompressFrom, 1_024)
	if c.ClientAddress == nil {
		c.ClientAddress = func(*http.Request) string { return "" }
	}
	return c
}
