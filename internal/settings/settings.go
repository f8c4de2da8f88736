package settings

import (
	"log/slog"
	"net/netip"
	"time"
)

// Settings holds the checked values of all settings. [Load] returns it. Bounds and
// defaults are in docs/reference/settings.md.
type Settings struct {
	Shared
	Processor
	API     API
	Gateway Gateway

	LogLevel  slog.Level // the lowest level that is logged
	LogFormat string     // "auto" (text on a terminal, JSON elsewhere), "text" or "json"

	KafkaTLS      bool   // KafkaOptions explains this field and the next eight
	KafkaTLSCA    string // certificate authorities, as a PEM file or PEM text; if empty, the system's are used
	KafkaTLSCert  string // the client certificate: a PEM file, PEM text, or the ARN of a secret in AWS Secrets Manager
	KafkaTLSKey   string // its private key, likewise
	KafkaSASL     string // "none", "plain", "scram-sha-256", "scram-sha-512" or "aws-msk-iam"
	KafkaUser     string // for SASL, with KafkaPassword
	KafkaPassword string
	KafkaSecret   string // the id of a secret in AWS Secrets Manager, used instead of KafkaUser and KafkaPassword
	KafkaRack     string // the zone of this process, as in the brokers' broker.rack; empty: not known

	Prefix string // Group and Topics already begin with it; a program puts it before any other name in Kafka

	// Listen addresses, host:port. With port 0, the system chooses a free one.
	APIAddr     string // empty by default: see ListenAddrs
	GatewayAddr string // likewise
	AdminAddr   string
	KafkaAddr   string // of the embedded broker

	Drain time.Duration // how long the listeners stay open after SIGTERM

	DataDir             string // relative to the working directory or absolute
	Store               string // "auto", "rocksdb" or "memory"
	MemoryMiB           int    // memory of a processor; 0: the limit of its container, or 512 if there is none
	StoreCacheMiB       int    // RocksDB's cache, shared by all stores of a process; 0: a share of the memory
	StoreWriteBufferMiB int    // RocksDB's write buffer, for each store; 0: a share of the memory
	DiskReserveMiB      int    // nothing is written to DataDir or GatewayDir if its disk has less free space than this

	DedupeWindow time.Duration // how long an idempotency key is remembered
	DedupeMiB    int           // memory for the keys of one ingestion partition; 0: a share of MemoryMiB

	EraserInterval time.Duration // the least time between two rounds of the eraser

	VideosFile string // a JSON list of videos; empty: the built-in list
	ListedOnly bool   // only the videos in that list can be liked

	VideoIDs string // a regular expression that liked ids must match; see VideoRule
	Listings string // who sees videos that a request does not name: "auto", "public" or "private"

	TrialAsked   bool // see Trial
	TrialAnyPeer bool // a trial does not test the address from which a connection comes

	TrustedProxies []netip.Prefix // proxies whose entries in an address header are skipped

	Anonymous     string   // what callers without a server key may write: "auto", "open", "single" or "off"
	APIKeys       []string // the keys of servers, each as name:hash
	TokenIssuer   string   // the claim iss of viewers' tokens; several are separated by commas
	TokenAudience string   // their claim aud, likewise
	TokenKeys     string   // the issuer's key set: a URL, a file, or the JSON itself
	TokenSecret   string   // for HS256
	TokenSecretID string   // the id of a secret in AWS Secrets Manager, used instead of TokenSecret

	TokenViewer       string // the claim with the viewer's id
	TokenSecondSecret string // accepted beside TokenSecret
	TokenSecretIssuer string // the claim iss of the secret's tokens, if TokenIssuer belongs to TokenKeys
	Guests            bool   // whether the API gives tokens to guests
	LocalGuests       bool   // whether standalone gives them to this machine's browsers; Guests is then false
	GuestsPerHour     int    // new guests per client address; 0 sets no limit

	TicketSecret       string // turns tickets on
	TicketSecondSecret string // accepted beside TicketSecret
	TicketSecretID     string // the id of a secret in AWS Secrets Manager, used instead of TicketSecret
	TicketFor          string // what needs a ticket: "all" or "likes"

	GatewayKeepsDays  bool   // no bound was chosen for the history, so one in GatewayDir follows its disk
	GatewayHistoryMiB int    // space for the final counts of past windows, in memory or in GatewayDir
	GatewayDir        string // a path, "off", or "" for the default; see [Settings.GatewayFolder]
	GatewayCacheMiB   int    // memory for caching the counts that are in GatewayDir

	Viewers Viewers // see Pairs

	Traces Traces // see Tracer
}

// Note is a remark about an environment variable. A note is not an error. [Log] logs notes.
type Note struct {
	Name string // of the variable
	Text string // such as "has no use here and is ignored"
	// Warning is true if the variable is ignored although somebody probably relies on it.
	Warning bool
}
