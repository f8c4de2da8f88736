package books

import (
	"fmt"

	"distributed-counter/internal/terminal"
)

// BringPairsBack is the remedy for pairs that look lost.
const BringPairsBack = "bring the viewers' likes back with counter restore --only-pairs and the newest backup from before the loss, " +
	"which keeps their likes"

// Balance compares the viewers' shares of many videos with their pairs.
type Balance struct {
	Shares   int64 // the likes of viewers
	Unpaired int64 // those of them that have no pair
}

// Add enters a video.
func (b *Balance) Add(a Account) {
	if !a.Erased && a.Share > 0 {
		b.Shares += a.Share
		b.Unpaired += max(a.Share-a.Pairs, 0)
	}
}

// Lost reports whether more pairs are missing than the last clicks before a failover would explain.
func (b *Balance) Lost() bool {
	const few, many = 10, 1000
	return b.Unpaired > b.Shares/2 || b.Unpaired >= min(max(b.Shares/10, few), many)
}

// Loss describes a balance whose pairs look lost.
func (b *Balance) Loss() string {
	return fmt.Sprintf("pairs look lost: %s of the %s in the totals %s no pair", terminal.Thousands(b.Unpaired),
		terminal.Count(b.Shares, "viewers' like[s]"), terminal.Agree(b.Unpaired, "[has|have]"))
}

// Balance returns the balance of all videos. The books must have the pairs.
func (b *Books) Balance() (*Balance, error) {
	sum := new(Balance)
	return sum, b.Each(func(a Account) error {
		sum.Add(a)
		return nil
	})
}
