// Package sink copies final counts, totals and viewers' likes from Kafka into a SQL database, and keeps it up to date.
//
// It counts every like exactly once: it reads committed records only, and stores
// how far it has read in the same transaction as the counts. It may therefore be stopped or killed at any time.
// PostgreSQL, SQLite and DuckDB all accept the SQL that it writes.
//
// The primary key of a final count is the video, the size and the window's start. The offsets of final counts are in
// likes_offsets, and the consumer group only divides the partitions among the copies of the program. After Kafka has
// lost its newest records, the times in likes_offset_times tell which windows are new.
//
// Only one copy writes likes_totals and viewer_likes, whose offsets are in likes_progress. Each reading of their whole
// topics has a number, and the column pass has that of the last reading that saw the row. Once a reading has caught
// up and has lasted a minute, the rows that it has not seen are deleted. A reading also begins when the program is
// behind by half of the topic's delete.retention.ms, because it could then miss a tombstone. Without DescribeConfigs on
// the topic, it takes that setting to be a day.
//
// Those two tables may be the last copy of likes that Kafka has lost. So likes_progress also has the id of a topic that
// lasts as long as the fleet's likes do, and the program writes nothing while that id differs.
//
// A program that must not write stays up, is not ready, and tries again. It creates files and tables only at its start,
// because one that vanishes later may be on its way back from a backup.
//
// A failover of the database can lose the newest transactions. So each transaction checks the stored offsets, and an
// idle program checks those in PostgreSQL every ten seconds. A transaction that starts from outdated offsets fails,
// so an old total cannot overwrite a newer one, and the program continues from the stored offsets.
//
// PostgreSQL is told the time limit of each transaction, so that it releases the locks of a silent connection.
//
// PostgreSQL is written through pgx, or with --psql through psql. DATABASE_URL means what it means to libpq, so without
// that option, the program refuses a setting that pgx is not known to obey.
//
// The program does not choose psql by itself, because one URL would then connect differently on two machines. There
// is no group for each database by default, because ACLs name the group.
package sink

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

const (
	groupName = "likes-sql"
	atOnce    = 5000 // the most records in one transaction, except in a backlog of a mirror
	// leaveTimeout is how long a stopping instance tries to leave its group. Docker kills it after ten seconds.
	leaveTimeout = 9 * time.Second
)

// sink is one instance of the program.
type sink struct {
	db      *database
	log     *slog.Logger
	kafka   []kgo.Opt
	topics  likes.Topics
	group   string
	mirrors []mirror
	beat    time.Duration // how long a mirror gathers records for one transaction
	health  *admin.Health
	metrics prometheus.Registerer
	opened  func() // is called once health has all checks

	windowsIfPresent bool // the table likes is not created, but kept up to date if it exists at the start
	// windowless says that there is no table likes. The instance still joins the group, which chooses who writes
	// the mirrors. But it stores no offsets, so that it moves none past counts that another instance's table needs.
	windowless bool

	finals  *status     // of the table likes
	leads   atomic.Bool // whether it is this instance that writes the mirrors
	release func()      // ends the client of [database.keepOpen]; nil if there is none
	filling bool        // the tables were set up, and the offsets belong to the table likes, even if that is empty
	id      string      // see [database.identify]

	refused atomic.Pointer[databaseError] // a refusal of [sink.checkOrigins], until Kafka has shown that it is over
}

// follow copies what is in Kafka, and then what arrives. It returns when ctx ends, when the database is unusable from
// the start, or when final counts cannot be read.
func (s *sink) follow(ctx context.Context) error {
	disconnect, err := s.connect(ctx)
	if err != nil {
		return err
	}
	defer disconnect()
	defer s.db.disconnect()
	var mirrors sync.WaitGroup
	defer mirrors.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer s.closeFile()

	s.finals = s.newStatus(likesTable.name)
	s.finals.show(s.health)
	all := []*status{s.finals}
	for _, m := range s.mirrors {
		st := s.newStatus(m.table, "topic", m.topic)
		if !m.ifPresent {
			st.show(s.health)
		}
		all = append(all, st)
		mirrors.Go(func() { s.keep(ctx, m, st) })
	}
	s.metrics.MustRegister(lagGauge(all))
	s.opened()

	// Until the database has worked once, a failure is more likely a wrong setting than an outage.
	err = s.retry(ctx, isOutage, s.prepare)
	if err != nil || ctx.Err() != nil {
		return err
	}
	mayPass := func(err error) bool { return isDatabaseError(err) || isForgotten(err) }
	return s.retry(ctx, mayPass, func(ctx context.Context) error {
		// An instance that cannot reach the database stays out of the group, so that the others get its partitions.
		if s.finals.isFailing() {
			if err := s.prepare(ctx); err != nil {
				return err
			}
		}
		return s.copyFinals(ctx)
	})
}

// connect adds to the options of the clients, so that they avoid silent brokers, and do not wait for an absent Kafka
// once ctx has ended.
func (s *sink) connect(ctx context.Context) (disconnect func(), err error) {
	links, err := reach.Watch(s.kafka...)
	if err != nil {
		return nil, fmt.Errorf("create Kafka client: %w", err)
	}
	clients, abandon := context.WithCancel(context.WithoutCancel(ctx))
	s.kafka = slices.Concat(s.kafka, []kgo.Opt{kgo.WithContext(clients)}, links.Options())
	context.AfterFunc(ctx, func() {
		patience, cancel := context.WithTimeout(clients, leaveTimeout)
		defer cancel()
		links.AwaitLoss(patience)
		abandon()
	})
	return func() {
		abandon()
		links.Close()
	}, nil
}

func (s *sink) newStatus(table string, details ...any) *status {
	log := s.log.With("table", table).With(details...)
	return &status{log: log, table: table, confirmed: time.Now()}
}

// retry repeats an attempt for as long as it fails with errors that may pass. It returns nil when ctx ends.
func (s *sink) retry(ctx context.Context, mayPass func(error) bool, attempt func(context.Context) error) error {
	pause := s.beat
	for {
		err := attempt(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if !mayPass(err) {
			return err
		}
		if s.finals.isFailing() {
			pause = min(2*pause, checkEvery*s.beat)
		} else {
			pause = s.beat
		}
		s.finals.failed(err)
		wait.Sleep(ctx, pause)
	}
}

// prepare sets the database up for final counts at the start, and later checks that it is still usable.
func (s *sink) prepare(ctx context.Context) error {
	s.closeFile() // it may have been replaced, and its log does not fit a new one
	missing, err := s.inspect(ctx)
	if err != nil {
		return err
	}
	if s.filling && len(missing) > 0 {
		return vanished("the table " + missing[0].name)
	}
	if s.db.hasWAL {
		if s.release, err = s.db.openWAL(ctx, s.finals, s.filling); err != nil {
			return err
		}
	}
	// Rewinding makes the other instances fail and prepare. If they rewound too, that would never end.
	rewind := rewindIfEmpty(!s.filling)
	if s.windowless {
		rewind = writeNothing
	}
	rewound, err := s.db.createTables(ctx, s.finals, missing, rewind)
	if err != nil {
		return err
	}
	if len(rewound) > 0 {
		s.finals.log.Warn(refilling)
	}
	if !s.filling {
		if err := s.settleIn(ctx); err != nil {
			return err
		}
	}
	s.id, err = s.db.identify(ctx, s.finals)
	return err
}

// inspect returns the missing tables of final counts. It fails if ids would be garbled, or if a table is another
// program's.
func (s *sink) inspect(ctx context.Context) (missing []layout, err error) {
	if s.windowsIfPresent && !s.filling {
		present, err := s.db.ownTables(ctx, s.finals, likesTable)
		if err != nil {
			return nil, err
		}
		s.windowless = len(present) == 0
	}
	ofFinals := []layout{likesTable, offsetsTable, timesTable}
	if s.windowless {
		ofFinals = ofFinals[1:]
	}
	missing, err = s.db.missingTables(ctx, s.finals, ofFinals...)
	if err != nil {
		return nil, err
	}
	ofMirrors := []layout{progressTable}
	for _, m := range s.mirrors {
		if !m.ifPresent {
			ofMirrors = append(ofMirrors, m.layout())
		}
	}
	if _, err := s.db.missingTables(ctx, s.finals, ofMirrors...); err != nil {
		return nil, err
	}
	return missing, s.db.checkEncoding(ctx, s.finals)
}

// settleIn does what is done only at the start, once the tables exist.
func (s *sink) settleIn(ctx context.Context) error {
	s.db.warnOfOtherSchemas(ctx, s.finals)
	s.db.warnOfStrangeOwner(ctx, s.finals)
	if err := s.db.shareOldTables(ctx, s.finals); err != nil {
		return fmt.Errorf("let dumps read the tables: %w", err)
	}
	if !s.windowless {
		if err := s.db.createIndex(ctx, s.finals, windowIndex); err != nil {
			return err
		}
	}
	s.filling = true
	s.db.mustExist.Store(s.db.hasFile())
	return nil
}

func (s *sink) closeFile() {
	if s.release != nil {
		s.release()
		s.release = nil
	}
}
