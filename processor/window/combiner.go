package window

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"distributed-counter/likes"
)

// CombinerConfig configures a [Combiner].
type CombinerConfig struct {
	IngestionPartition    int
	RepartitionPartitions int           // number of partitions of the repartition topic
	Grace                 time.Duration // how long after a pane's end likes may still come
	Resume                []Resumption  // the likes that each repartition partition already has; see the func Resume
	LeaveOut              int64         // how many places in the chain to leave out; see IngestionPosition.Chain
	Keys                  KeyConfig     // how many idempotency keys to remember, and for how long
	MaxSums               int           // greatest number of sums in one commit; MaxSum by default and at most
	MaxBatch              int           // size at which a batch is split; the const MaxBatch by default and at most
	Lags                  []int64       // what [Combiner.Lags] returned for the position; nil with Resume
}

// MaxSum and maxSumPanes bound what a [Combiner] holds between two commits: the
// number of (pane, video) sums, and the number of panes. Likes normally lie in one
// or two panes. There are more panes while a backlog is read, or if a producer
// invents its times.
const (
	MaxSum      = 1 << 17
	maxSumPanes = 64
)

// Event times are clamped to these instants, in milliseconds since the epoch:
// the years 385 and 9892. So adding a grace or a window to a time never
// overflows, and every window's bounds can be written in RFC 3339, which ends
// with the year 9999.
const (
	earliest = -50_000_000_000_000
	latest   = 250_000_000_000_000
)

// Combiner is PARTITION's core. It sums the likes of one ingestion partition
// per pane and video, so that a commit writes one delta per video, no matter
// how many likes the video got. It also keeps the partition's watermark. (The
// name comes from MapReduce; Flink SQL calls the technique local aggregation.)
//
// One goroutine drives a Combiner. That goroutine calls Add or Skip for each record, in the order
// of offsets, and AdvanceWatermark when nothing is left to read. It calls Flush to get
// what a transaction has to write. Unless that transaction is known to have committed,
// the Combiner must be dropped, because its watermark would be ahead of what
// was written.
type Combiner struct {
	cfg     CombinerConfig
	pos     IngestionPosition // as of the last record added
	flushed IngestionPosition // as of the last Flush
	resume  []Resumption      // one per repartition partition (see the func Resume); nil once none is needed
	newest  int64             // greatest event time of a record, in ms
	keys    *keySet           // nil before the first key

	lags      []int64 // as of the last Flush; see [Combiner.Lags]
	announced int     // the number of ingestion partitions in this Combiner's last batches; 0 before the first
	// lateRepeat is set if, since the last Flush, a repeat was dropped while the watermark was ahead of all records.
	lateRepeat bool

	limit int64 // the watermark of commits stays at or before it; see [Combiner.Hold]
	sent  int64 // the watermark of the last Flush

	keysFrom int64 // set by TakeKeys: the keys of all records before this offset are already remembered

	videos knownVideos // kept across commits
	sums   sums
	last   lastPane
	most   int // upper bound of the number of sums
	known  int // [Combiner.reset] forgets all videos once this many are known; known >= most
}

// lastPane is the pane of the last like. The next like nearly always belongs to the same pane.
type lastPane struct {
	index        int32 // see [sums.pane]
	kind         likes.Kind
	from, length int64 // in ms
}

// NewCombiner returns a Combiner that continues at pos.
func NewCombiner(cfg CombinerConfig, pos IngestionPosition) *Combiner {
	newest := int64(earliest - 1)
	if pos.Known {
		newest = pos.Newest
	}
	known := MaxSum
	if n := cfg.MaxSums; n > 0 {
		known = min(n, MaxSum)
	}
	return &Combiner{
		cfg: cfg, pos: pos, flushed: pos, newest: newest, resume: slices.Clone(cfg.Resume), lags: cfg.Lags,
		limit: notHeld, sent: pos.Watermark, videos: newKnownVideos(), most: known, known: known,
	}
}

// Limit makes Full report true once the Combiner holds n sums. It cannot
// raise the limit above CombinerConfig.MaxSums.
func (c *Combiner) Limit(n int) { c.most = min(n, c.known) }

// Sums returns the number of sums since the last Flush. A sum holds the likes and
// unlikes of one video in one pane.
func (c *Combiner) Sums() int { return len(c.sums.list) }

// Next returns the lowest offset that Add or Skip accepts. If the topic no longer
// has a record there, the caller continues with the first record after that offset.
func (c *Combiner) Next() int64 { return c.pos.Next }

// Add counts the record at offset, which has no headers, as one like. eventTime
// is in milliseconds since the epoch, and is clamped to the years 385 to 9892.
// If value is not a video id, Add returns the error of
// [likes.CheckVideoID] and counts nothing, but still advances position and
// watermark: a bad record must not hold up the good ones.
func (c *Combiner) Add(offset, eventTime int64, value []byte) error {
	return c.add(offset, eventTime, value, 1, likes.Other)
}

// AddLikes is like Add, but for a record with headers. If the record repeats an earlier one
// with the same video and key, AddLikes counts nothing and returns [ErrRepeated]. If there is
// no room for another key, it changes nothing and returns [ErrKeysFull]. After ErrKeysFull,
// the caller must not go on to a later record, because the current record would be lost.
// [likes.Headers.Time] chooses the pane. The watermark and the keys follow eventTime alone.
func (c *Combiner) AddLikes(offset, eventTime int64, value []byte, h *likes.Headers) error {
	if h.Key != nil && likes.CheckVideoID(value) == nil {
		if err := c.addKey(offset, eventTime, value, h.Key); errors.Is(err, ErrKeysFull) {
			return err
		} else if err != nil {
			c.lateRepeat = c.lateRepeat || c.newest < c.flushed.Watermark
			c.Refuse(offset, eventTime)
			return err
		}
	}
	c.see(eventTime) // add may get an earlier time, which moves nothing
	return c.add(offset, h.Time(eventTime), value, h.Likes(), h.Kind)
}

// add counts a record as n likes or, if n is negative, as −n unlikes.
func (c *Combiner) add(offset, eventTime int64, value []byte, n int64, kind likes.Kind) error {
	c.Skip(offset)
	eventTime = c.see(eventTime)
	video, hash := c.videos.find(value)
	if video == nil {
		if err := likes.CheckVideoID(value); err != nil {
			return err
		}
		video = c.videos.learn(value, hash, c.cfg.RepartitionPartitions)
	}
	if c.resume != nil && c.has(video.to, offset) {
		return nil
	}
	if uint64(eventTime-c.last.from) >= uint64(c.last.length) || kind != c.last.kind {
		p, length := likes.PaneOf(eventTime, c.pos.Pane), c.pos.Pane.Milliseconds()
		c.last = lastPane{c.sums.pane(section{p, kind}), kind, int64(p) * length, length}
	}
	if t := c.sums.of(video, c.last.index); n < 0 {
		t.unlikes += uint64(-n)
	} else {
		t.likes += uint64(n)
	}
	return nil
}

// Refuse advances past a record that does not count, because its headers are
// malformed or it repeats an earlier one. The record's time still advances the
// watermark, as with Add.
func (c *Combiner) Refuse(offset, eventTime int64) {
	c.Skip(offset)
	c.see(eventTime)
}

// see notes the event time of a record, and returns it clamped to its bounds.
func (c *Combiner) see(eventTime int64) int64 {
	eventTime = min(max(eventTime, earliest), latest)
	if eventTime > c.newest { // an older record cannot raise the watermark
		c.newest = eventTime
		c.AdvanceWatermark(eventTime)
	}
	return eventTime
}

// Skip advances past a record that cannot be a like, such as a control record.
func (c *Combiner) Skip(offset int64) {
	if offset < c.pos.Next {
		panic(fmt.Sprintf("window: the record at ingestion offset %d is added out of order, after offset %d",
			offset, c.pos.Next-1))
	}
	c.pos.Next = offset + 1
}

// ReadEpoch notes the leader epoch of the records that are added or skipped
// from now on, or [NoEpoch] if it is not known. Whenever the epoch changes,
// ReadEpoch must be called before the first record of the new epoch is added.
func (c *Combiner) ReadEpoch(epoch int32) {
	c.pos.Epoch = epoch
	for i := range c.resume {
		if r := &c.resume[i]; r.Epoch != NoEpoch && r.Epoch < epoch {
			c.lacks(r)
		}
	}
}

// Position returns the position after everything added so far.
func (c *Combiner) Position() IngestionPosition { return c.pos }

// Move calls [IngestionPosition.Move] on the Combiner's position. The
// likes that were added before the call stay in the sums.
func (c *Combiner) Move(topic TopicID, next int64, epoch int32) {
	last := c.pos.Epoch
	if last == NoEpoch || topic != c.pos.From {
		last = math.MaxInt32
	}
	c.pos.Move(topic, next, epoch)
	for i := range c.resume {
		// The records after the move have a later epoch than the last record that was read. If a repartition
		// partition has received no record of such a later epoch, it lacks all records after the move. For any
		// other partition, ReadEpoch will find out which records are missing.
		if r := &c.resume[i]; r.Epoch <= last {
			c.lacks(r)
		}
	}
}

// AdvanceWatermark raises the watermark to ms, in milliseconds since the epoch.
// The caller guarantees that every like with an earlier event time has been
// added. AdvanceWatermark never lowers the watermark.
func (c *Combiner) AdvanceWatermark(ms int64) {
	ms = min(max(ms, earliest), latest)
	if !c.pos.Known || ms > c.pos.Watermark {
		c.pos.Known, c.pos.Watermark = true, ms
	}
}

// Full reports whether the Combiner holds as many sums, panes or videos as it may.
// If so, the caller must call Flush before the next Add.
func (c *Combiner) Full() bool {
	// While the Combiner resumes, it learns videos that get no sum. So the videos need a bound of their own.
	return c.Sums() >= c.most || len(c.sums.panes) >= maxSumPanes || c.videos.count >= 2*c.known
}

// Dirty reports whether there is anything to write: since the last Flush, a
// record was added or skipped, or the watermark has advanced.
func (c *Combiner) Dirty() bool { return c.pos != c.flushed || c.sending() != c.sent }

// Due is like Dirty, but ignores a watermark that has passed the end of no pane, since COUNT has no use for it. Longer
// panes are cut into minutes, so that gateways and the comparison of clocks get a commit in each.
func (c *Combiner) Due() bool {
	pos := c.pos
	pos.Watermark = c.flushed.Watermark
	return pos != c.flushed || c.passedPane()
}

// passedPane reports whether the watermark has passed the end of a pane, or of a minute in it, since the last Flush.
// A held watermark counts both as it is and as it would be, since gateways expect a commit in each pane.
func (c *Combiner) passedPane() bool {
	return c.passed(c.flushed.Watermark, c.pos.Watermark) ||
		c.sent < c.flushed.Watermark && c.passed(c.sent, c.sending())
}

func (c *Combiner) passed(from, to int64) bool {
	grace := c.cfg.Grace.Milliseconds()
	passed := func(pane time.Duration) bool {
		return likes.PaneOf(to-grace, pane) > likes.PaneOf(from-grace, pane)
	}
	return passed(c.pos.Pane) || c.pos.Pane > time.Minute && passed(time.Minute)
}

// Commit is what one transaction of PARTITION writes.
type Commit struct {
	// Batches holds the record values for each repartition partition, in the order in which they
	// must be written: only the last batch of each partition carries the watermark, and COUNT
	// must fold all deltas before it sees the watermark.
	Batches [][][]byte
	// Position is written last.
	Position IngestionPosition
}

// Flush returns the sums of everything added since the last Flush, and the
// position after it. The argument partitions is the current number of ingestion partitions.
// Flush returns no batches until the first call of Add or AdvanceWatermark has set a watermark.
func (c *Combiner) Flush(partitions int) Commit { return c.flush(partitions, true) }

func (c *Combiner) flush(partitions int, level bool) Commit {
	if c.pos.Known {
		c.pos.Newest, c.pos.Keys = c.newest, c.keysBack()
		c.pos.Base += c.cfg.LeaveOut
		c.cfg.LeaveOut = 0
	}
	batches := make([][][]byte, c.cfg.RepartitionPartitions)
	if c.pos.Known {
		batches = c.encode(max(partitions, c.cfg.IngestionPartition+1), level)
		c.lags = c.lagsAfter(batches)
		c.announced = partitions
		c.endResume()
	}
	c.flushed, c.sent = c.pos, c.sending()
	c.reset()
	written := c.pos
	written.Watermark = c.sent
	return Commit{batches, written}
}

// typicalDelta is the expected size of a delta in a batch, in bytes: the length of
// a UUID, plus a margin because videos do not spread evenly over the partitions.
const typicalDelta = 44

func (c *Combiner) encode(partitions int, level bool) [][][]byte {
	head := Batch{
		Topic: c.pos.To, Pane: c.pos.Pane,
		IngestionPartition: c.cfg.IngestionPartition, IngestionPartitions: partitions,
		From: c.flushed.Chain(), To: c.pos.Chain(),
		Watermark: c.sending() - c.cfg.Grace.Milliseconds(), Origin: c.pos.Origin(),
		kinds: slices.ContainsFunc(c.sums.panes, func(p paneSums) bool { return p.kind != likes.Other }),
	}
	if !c.flushed.Known {
		head.From = 0 // the first offset may not be 0, but each chain begins at 0
	}
	limit := MaxBatch
	if n := c.cfg.MaxBatch; n > 0 {
		limit = min(n, MaxBatch)
	}
	writers := make([]batchWriter, c.cfg.RepartitionPartitions)
	for i := range writers {
		writers[i].head, writers[i].limit = head, limit
		writers[i].head.From -= c.lag(i)
		if c.resume != nil {
			c.resumeAt(i, &writers[i].head)
		}
		writers[i].size = min(c.Sums()*typicalDelta/c.cfg.RepartitionPartitions+maxHead, limit+maxHead)
	}
	for p, t := range c.sums.all() {
		writers[t.to].add(p, c.videos.id(t.id), Count{Likes: t.likes, Unlikes: t.unlikes})
	}
	batches := make([][][]byte, c.cfg.RepartitionPartitions)
	for i := range writers {
		if level || !writers[i].empty() {
			batches[i] = writers[i].finish()
		}
	}
	return batches
}

func (c *Combiner) reset() {
	c.sums.reset()
	c.last = lastPane{}
	c.lateRepeat = false
	if c.videos.count >= c.known {
		c.videos.forget()
	}
}
