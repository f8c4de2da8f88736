package transaction_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/kafka/transaction"
)

func TestProducersShareRoutineLookUps(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		var leaders transaction.Leaders
		var producers []*transaction.Producer
		for i := range 3 {
			p, err := transaction.Fence(g.Context(), g.cluster.Client(),
				transaction.Config{ID: fmt.Sprint(i), Timeout: time.Minute, Leaders: &leaders})
			if err != nil {
				g.Fatal(err)
			}
			g.mustCommit(p, 0, 1)
			producers = append(producers, p)
		}
		for range 2 {
			time.Sleep(10 * time.Second)
			g.sent()
			for _, p := range producers {
				g.mustCommit(p, 0, 1)
			}
			if got, want := g.sent("Metadata", "commit"), "Metadata commit"; got != want {
				g.Errorf("the producers have sent %q, want %q", got, want)
			}
		}
	})
}
