package feed

import (
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// compressedFetchBytes replaces fetchBytes while batches are compressed with lz4. Kafka's limits count compressed
// bytes, and the client decompresses a whole response at once.
const compressedFetchBytes = fetchBytes / 8

// fetchSizer is a hook that sets the size of one client's fetches. They start at compressedFetchBytes, and grow to
// fetchBytes once that many bytes in a row came without lz4. It goes by the batches and not by COUNTER_COMPRESSION,
// because a topic keeps the batches of earlier settings.
type fetchSizer struct {
	client *kgo.Client
	mu     sync.Mutex
	plain  int // bytes since the last batch with lz4, up to fetchBytes
}

// OnNewClient implements [kgo.HookNewClient].
func (s *fetchSizer) OnNewClient(client *kgo.Client) { s.client = client }

// OnFetchBatchRead implements [kgo.HookFetchBatchRead].
func (s *fetchSizer) OnFetchBatchRead(_ kgo.BrokerMetadata, _ string, _ int32, b kgo.FetchBatchMetrics) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b.CompressionType == uint8(kgo.CodecLz4) {
		s.plain = 0
		s.client.UpdateFetchMaxBytes(compressedFetchBytes, fetchPartitionBytes)
		return
	}
	s.plain = min(s.plain+b.UncompressedBytes, fetchBytes)
	if s.plain == fetchBytes {
		s.client.UpdateFetchMaxBytes(fetchBytes, fetchPartitionBytes)
	}
}
