package follow

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

const answersAgain = "Kafka answers"

// Await prints what is about to be read, and waits until a broker answers. If it has to wait, it prints why, once.
// It returns false if ctx ended.
func Await(ctx context.Context, from Source, w io.Writer) bool {
	brokers := strings.Join(from.Brokers, ", ")
	fmt.Fprintf(w, "reading %s at %s; press Ctrl-C to stop\n", strings.Join(from.Topics, ", "), brokers)
	cl, err := kclient.New(append([]kgo.Opt{kgo.SeedBrokers(from.Brokers...)}, from.Client...)...)
	if err != nil {
		return true // Follow will report the error
	}
	defer cl.Close()
	const often = 500 * time.Millisecond
	for printed := false; ; printed = true {
		ping, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := cl.Ping(ping)
		cancel()
		if err == nil && printed {
			fmt.Fprintln(w, answersAgain)
		}
		if err == nil || ctx.Err() != nil {
			return ctx.Err() == nil
		}
		if !printed {
			remedy := cmp.Or(kclient.LoginRemedy(err), "start it, or set KAFKA_BROKERS")
			fmt.Fprintf(w, "waiting for Kafka at %s (%v): %s\n", brokers, err, remedy)
		}
		if !wait.Sleep(ctx, often) {
			return false
		}
	}
}

// ReportOutages says once a minute that counts cannot be read, and says when that is over. It returns when ctx ends.
func ReportOutages(ctx context.Context, from Source, say func(line string)) {
	var said time.Time // zero while Kafka answers
	Monitor(ctx, from, func(err error) {
		switch {
		case err != nil && time.Since(said) >= time.Minute:
			said = time.Now()
			say(fmt.Sprintf("waiting for Kafka (%v): the missing counts follow once it is back", err))
		case err == nil && !said.IsZero():
			said = time.Time{}
			say(answersAgain)
		}
	})
}
