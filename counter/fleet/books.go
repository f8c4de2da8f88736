package fleet

import (
	"context"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/viewers"
)

// The results of [Fleet.ReadBooks].
type (
	Books   = books.Books
	Account = books.Account
)

// ReadBooks reads all totals and pairs, as backups, imports, merges and repairs do. The simulation compares them with
// its oracle. Unlike the verbs, this method may change in any release.
func (f *Fleet) ReadBooks(ctx context.Context) (*Books, error) {
	t, err := viewers.Find(ctx, f.c)
	if err != nil {
		return nil, err
	}
	return f.c.ReadBooks(ctx, books.Options{Pairs: t.PairsTopic()})
}
