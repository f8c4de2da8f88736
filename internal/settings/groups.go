package settings

import (
	"time"

	"distributed-counter/likes"
)

// Each of these groups is a part of [Settings], and is embedded in the Config of a program. So its fields reach
// that program without being copied.

// Shared holds the settings on which the programs of one fleet agree.
type Shared struct {
	Dev            bool          // true with MODE=dev, the mode for development
	Brokers        []string      // host:port each, at least one
	Group          string        // the consumer group of PARTITION; that of COUNT has the suffix "-count"
	Topics         likes.Topics  // the names of all topics, including the internal ones
	Pane           time.Duration // length of the shortest window, whole milliseconds
	CommitInterval time.Duration // time between two transactions of the stage PARTITION
}

// Processor holds the settings of a processor's stages.
type Processor struct {
	// PeerAddr is where other processors connect to this one, to notice at once when it dies. It may be "off".
	PeerAddr string
	Standbys int      // how many other processors follow each partition
	NewNames []string // names of topics and groups that an operator has changed on purpose

	// Topics are created with these numbers. Those of other topics follow from them.
	IngestionPartitions   int // an existing topic may have more
	RepartitionPartitions int // changed only by "counter resize"
	OutputPartitions      [len(likes.Windows)]int
	Replication           int // 0 is the number of brokers, up to 3

	IngestionRetention time.Duration // how long counted likes and intents stay in Kafka
	CreateTime         bool          // the ingestion topic keeps its producers' timestamps instead of the broker's
	PublicLZ4          bool          // final counts, running counts and viewers' likes are compressed

	Grace         time.Duration // how long after its end a window stays open
	IdleAfter     time.Duration // how far the watermark of an idle partition stays behind the clock
	LiveInterval  time.Duration // average time between two transactions with running counts
	ShortInterval time.Duration // replaces both intervals while transactions are quick; 0 means never
	LiveBudget    int           // the most running counts that a partition may send per second
	BacklogBudget int           // caps LiveBudget for a partition that is behind; 0 means no cap
	DevInterval   time.Duration // time between two likes that are generated with MODE=dev

	// With 0, a timeout has its default of 6 s or 10 s, or else a value that the brokers allow.
	SessionTimeout     time.Duration // a processor that is silent for this long loses its partitions
	TransactionTimeout time.Duration // a broker aborts a transaction that is open for this long
}

// API holds the settings that only the API uses. A rate or a bound per address of 0 does not apply.
type API struct {
	Deadline              time.Duration // how long Kafka may take to confirm a like
	InFlight              int           // how many likes may wait for Kafka in one process; further ones get 429
	Connections           int           // the most open connections of a server
	ConnectionsPerAddress int           // does not apply with AddressHeader, since all then come from a proxy
	Rate                  int           // writes per second of a client address without a server key
	AddressHeader         string        // if set, the client's address is the last entry of this header
	Stages                []string      // names, such as "dev", with which the path of a request may begin

	// Origins lists the origins whose pages may write, besides those on the API's own host. "*" alone allows all, and
	// https://*.example.com all subdomains. The list does not restrict clients other than browsers.
	Origins []string
}

// Gateway holds the settings of a gateway's clients.
type Gateway struct {
	EventNames [len(likes.Windows)]string // the Socket.IO events for final counts, indexed like likes.Windows
	Origins    []string                   // whose pages may read counts, besides the gateway's own; "*" allows all
	APIURL     string                     // where the page sends likes: a URL, or ":port/path" on the page's own host

	MaxRooms   int // how many videos one client may watch
	MaxPayload int // the most bytes in one message from a client
	// MaxClients is lowered to what the limit on open files allows. Twice as many connections may be open that are
	// neither WebSockets nor streams.
	MaxClients int
	// MaxPerAddress is the same for an IPv4 address or an IPv6 /64 network. 0 sets no bound.
	MaxPerAddress int
	AddressHeader string // if set, the client's address is the last entry of this header

	// Peers lists the gateways behind the same balancer, which forward the requests of polling clients to each other.
	// It may contain this one. A name with several addresses has a gateway at each.
	Peers []string
}
