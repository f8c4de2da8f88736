package pipeline

import (
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Config configures a processor. [ConfigFrom] makes it. A field must be set unless its comment states otherwise.
type Config struct {
	settings.Shared
	settings.Processor
	TestOptions

	// Client holds extra options for every Kafka client, such as a dialer, TLS or SASL.
	// It may be empty.
	Client []kgo.Opt
	// Member names this process in logs and client ids. May be empty.
	Member string
	// AdminAddr is the address, host:port, at which this process reports its health to
	// the operators' command. May be empty.
	AdminAddr string

	// Keys bounds how many idempotency keys each ingestion partition remembers,
	// and for how long. Without Keys.Disk, the oldest keys are forgotten to make room, whatever Keys.Forget is.
	Keys window.KeyConfig

	// Memory bounds what the processor holds.
	Memory Memory

	// Hold, if set, is called whenever a task starts or restarts, and before a task writes likes
	// or counts. The task waits as long as Hold returns an error that wraps state.ErrNoSpace.
	// Hold is needed only if a broker shares its disk with this process. In that case, a
	// full disk stops the writes to Kafka as well as the writes to the stores.
	Hold func() error
	// Space, if set, fails while the disk of all stores is full.
	Space func() error

	// Tracer records traces of likes. May be nil.
	Tracer *trace.Tracer

	// DataDir is the folder of the stores, or "" if the stores are in memory. The processor
	// notes in this folder from which cluster and how many repartition partitions the stores were filled.
	DataDir string
	// SetAside moves the closed store of a partition to a folder that no processor uses, and returns
	// that folder. It is called for a store of another changelog. If it is nil, such a store is deleted.
	SetAside func(partition int) (folder string, err error)

	// Viewers switches the stage VIEWER on. It may be zero.
	Viewers pairs.Config
	// PairStores has the stores of VIEWER. If it is nil, they are kept in memory until Run returns.
	PairStores PairStores
	// Serve adds a handler to the server at AdminAddr. It is called once if viewers are on, and may be nil.
	Serve func(pattern string, h http.Handler)

	Stores  state.Stores
	Log     *slog.Logger
	Metrics prometheus.Registerer
	Health  health.Reporter
}

// TestOptions is zero in every program that is shipped.
type TestOptions struct {
	// PeerNetwork replaces TCP between processors.
	PeerNetwork group.Network
	// Uncompressed leaves the repartition topic and the changelog as they are: franz-go's zstd fails under fake time.
	Uncompressed bool
	// PartRecords lowers the limit on the records in one transaction of a publication, and on those that a restore
	// applies at once. A processor can then crash between two small chunks.
	PartRecords int
	// KeepSums replaces the hour for which the repartition topic keeps a record.
	KeepSums time.Duration
	// ClockWrong is how far this machine's clock is ahead of time.Now, for several machines in one process.
	ClockWrong time.Duration
}

// PairStores has the stores of VIEWER's partitions.
type PairStores = pairstore.Stores

// NewMemoryPairStores returns stores in memory. Like a disk, they can serve one call of [Run] after another.
func NewMemoryPairStores() PairStores { return pairstore.NewMemory() }

// validate checks what package settings cannot, since only a processor needs it.
func (c *Config) validate() error {
	if v := &c.Viewers; v.On && c.Serve != nil && v.Secret == "" && !v.NeedsNoCredentials {
		return errors.New("processor configuration: COUNTER_VIEWERS is on, so set COUNTER_VIEWERS_SECRET, " +
			"to the same long random text in all processors and gateways")
	}
	return nil
}

// Memory bounds how much data a processor holds. Sizes are in bytes.
type Memory struct {
	// Fetches bounds the total size of the fetched records that wait for their tasks. Once this bound is reached,
	// records are fetched only for tasks that have nothing left to process.
	Fetches int64
	// Fetch bounds the compressed size of the records that one fetch returns for one partition.
	Fetch int32
	// KeyFetch bounds the compressed size of a fetch when a partition's idempotency keys
	// are read back from Kafka.
	KeyFetch int32
	// Transaction bounds the size of the keys and values that a task writes in one transaction.
	Transaction int
	// Sums bounds the number of sums that a task of PARTITION holds between two transactions.
	Sums int
	// Videos bounds the memory for videos with unpublished likes, in all tasks of
	// COUNT together. If the videos need more even packed, they are counted in parts. Zero means no limit.
	Videos int
	// Restore is the size of the changes that a task of COUNT collects from the changelog before it applies them
	// to its store. Large batches make a restore faster. Whatever this size is, a batch holds at least 10,000
	// records, or Config.PartRecords if that is less.
	Restore int
	// ViewerFetches and ViewerTransaction are Fetches and Transaction for VIEWER.
	ViewerFetches     int64
	ViewerTransaction int
}

// schema describes the topics that this processor needs.
func (c *Config) schema() *schema.Config {
	return &schema.Config{
		Topics: c.Topics, IngestionPartitions: c.IngestionPartitions,
		RepartitionPartitions: c.RepartitionPartitions, OutputPartitions: c.OutputPartitions,
		Replication: c.Replication, IngestionRetention: c.IngestionRetention, CreateTime: c.CreateTime,
		Viewers: c.Viewers,
	}
}
