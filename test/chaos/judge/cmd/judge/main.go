// Command judge reads everything that a running counter writes to Kafka, from the first record on,
// and reports whether every like was counted exactly once. It prints one line per invariant (see
// package judge). Start the command before the load. Once the load is over, close the command's
// standard input. The command then waits for the last window to close, prints its verdict, and
// exits with status 0 if all invariants hold, 1 if one is violated, and 2 if it could not decide.
//
// A line "calm" on its standard input means that from now on all processors run
// undisturbed: windows that end later must become final in time.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

type options struct {
	judge.Config
	brokers string
	answers string
	wait    time.Duration
	settle  time.Duration
}

func main() {
	o := options{Topics: judge.DefaultTopics()}
	flag.StringVar(&o.brokers, "brokers", "localhost:9094", "addresses of Kafka, host:port, separated by commas")
	flag.StringVar(&o.answers, "answers", "", "the log of the API's answers, as package load writes it")
	flag.DurationVar(&o.Pane, "pane", 2*time.Second, "length of a pane")
	flag.DurationVar(&o.Grace, "grace", time.Second, "the processors' COUNTER_GRACE")
	flag.DurationVar(&o.Idle, "idle", 2*time.Second, "the processors' COUNTER_IDLE_AFTER")
	flag.DurationVar(&o.Slack, "slack", 2*time.Second, "a window must be final within this time after its end plus -grace plus -idle")
	flag.IntVar(&o.IngestionPartitions, "ingestion-partitions", 3, "number of ingestion partitions")
	flag.IntVar(&o.RepartitionPartitions, "repartition-partitions", 3, "number of repartition partitions")
	flag.IntVar(&o.ViewerPartitions, "viewer-partitions", 0, "number of partitions of viewers; 0 if viewers are off")
	flag.DurationVar(&o.wait, "wait", time.Minute, "how long to wait for the last window after the input has ended")
	flag.DurationVar(&o.settle, "settle", 2*time.Second,
		"how long to keep reading after the last window has closed, to find records that should not exist")
	flag.Parse()
	if o.ViewerPartitions > 0 {
		o.Topics = o.Topics.WithViewers()
	}
	hold, err := run(context.Background(), o, os.Stdin, os.Stdout)
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, "judge:", err)
		os.Exit(2)
	case !hold:
		os.Exit(1)
	}
}

// arrival is a record and the time at which it was seen.
type arrival struct {
	record *kgo.Record
	at     time.Time
}

// maxArrivals is the largest number of records that may wait to be added to the ledger.
// At this limit the judge pauses reading. Processors delete old records of the repartition
// topic, so a judge that pauses may miss records. That is why the limit is high.
const maxArrivals = 500_000

func run(ctx context.Context, o options, in io.Reader, out io.Writer) (hold bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ledger := judge.New(o.Config)
	arrivals := make(chan arrival, maxArrivals)
	followed := make(chan error, 1)
	go func() {
		followed <- judge.Follow(ctx, strings.Split(o.brokers, ","), o.Topics, func(r *kgo.Record, at time.Time) {
			arrivals <- arrival{r, at}
		})
	}()
	calms, ended := make(chan time.Time, 1), make(chan struct{})
	go read(in, calms, ended)
	var calm time.Time
	for over := false; !over; {
		select {
		case a := <-arrivals:
			ledger.Add(a.record, a.at)
		case err := <-followed:
			return false, errors.Join(err, errors.New("the judge stopped reading the topics"))
		case calm = <-calms:
		case <-ended:
			over = true
		}
	}
	if len(calms) > 0 { // the input has ended right after the line
		calm = <-calms
	}
	if err := settle(ledger, o, arrivals, followed); err != nil {
		return false, err
	}
	f, err := os.Open(o.answers)
	if err != nil {
		return false, fmt.Errorf("read the log of answers: %w", err)
	}
	defer f.Close()
	answers, err := judge.ReadAnswers(f)
	if err != nil {
		return false, err
	}
	return ledger.Judge(out, answers, calm), nil
}

// settle reads until all expected records have arrived, and then a while
// longer, to find records that should not exist. It ends only at a moment when no record
// is missing, or gives up after o.wait.
func settle(ledger *judge.Ledger, o options, arrivals <-chan arrival, followed <-chan error) error {
	deadline := time.After(o.wait)
	look := time.NewTicker(200 * time.Millisecond)
	defer look.Stop()
	var quiet time.Time
	for quiet.IsZero() || time.Since(quiet) < o.settle || !ledger.Quiet() {
		select {
		case a := <-arrivals:
			ledger.Add(a.record, a.at)
		case err := <-followed:
			return errors.Join(err, errors.New("the judge stopped reading the topics"))
		case <-deadline:
			return nil // the verdict reports what is missing
		case <-look.C:
			if len(arrivals) == 0 && quiet.IsZero() && ledger.Quiet() {
				quiet = time.Now()
			}
		}
	}
	return nil
}

// read reads the input to its end. When it reads the line "calm", it sends the current time to the channel calms.
func read(in io.Reader, calms chan<- time.Time, ended chan<- struct{}) {
	defer close(ended)
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		if strings.TrimSpace(lines.Text()) == "calm" {
			select {
			case calms <- time.Now():
			default:
			}
		}
	}
}
