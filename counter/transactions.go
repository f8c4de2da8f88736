package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/transactions"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/terminal"
)

func transactionsCommand(c *console) *cobra.Command {
	var abort, finish, yes bool
	cmd := &cobra.Command{
		Use:   "transactions [ID…]",
		Short: "List open transactions in the counter's topics, or end them",
		Long: `Lists the transactions that are open in the counter's topics. An open transaction
holds back all later records in its partitions: they cannot be read or counted yet.
A processor's own transactions last for a fraction of a second.

With --abort it ends the transactions that you name by transactional id or producer
id. If you name none, it ends all transactions that have been open for too long, that
is, 15 seconds beyond the processors' transaction timeout. The records of an aborted
transaction are discarded, and its producer gets an error at the next write. So abort
another program's transaction only if that program has stopped for good.

A transaction is stuck if Kafka has ended it in some partitions, but not in all.
--finish gives each stuck part the outcome of the rest: it commits the part or aborts
it. If it cannot tell, it leaves that part alone. --abort refuses a stuck part of a
committed transaction. Both ask for a confirmation first, unless --yes is given.

Without these flags, the exit status is 1 if a transaction has been open for too long.`,
		Example: "  counter transactions\n  counter transactions --abort report-importer",
		RunE: func(cmd *cobra.Command, ids []string) error {
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			all, err := transactions.List(cmd.Context(), f)
			partial := errors.Is(err, transactions.ErrLeaderless)
			if err != nil && !partial {
				return f.Explain(cmd.Context(), err, features.ToSeeTransactions...)
			}
			chosen := slices.DeleteFunc(slices.Clone(all), func(t transactions.Transaction) bool {
				return !t.Named(ids)
			})
			timeout := f.TransactionTimeout
			if len(chosen) > 0 {
				timeout = f.Noted(cmd.Context()).TransactionTimeout
			}
			if abort && len(ids) == 0 {
				chosen = slices.DeleteFunc(chosen, func(t transactions.Transaction) bool {
					return !transactions.TooLong(&t, timeout, time.Now())
				})
			}
			switch {
			case finish:
				err = c.finishTransactions(cmd.Context(), f, chosen, yes)
			case abort:
				err = c.abortTransactions(cmd.Context(), f, chosen, yes)
			default:
				err = c.listTransactions(chosen, timeout, len(ids) > 0)
			}
			if allFound := len(ids) > 0 && len(chosen) >= len(ids); err == nil && partial && !allFound {
				return transactions.ErrLeaderless
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&abort, "abort", false, "end the transactions")
	cmd.Flags().BoolVar(&finish, "finish", false, "give stuck transactions the outcome of their other parts")
	cmd.MarkFlagsMutuallyExclusive("abort", "finish")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	return cmd
}

// listTransactions prints transactions. The last argument is true if the user has
// chosen the transactions by their ids.
func (c *console) listTransactions(all []transactions.Transaction, timeout time.Duration, named bool) error {
	err := c.print(all, func(s terminal.Screen) []string {
		switch {
		case len(all) == 0 && named:
			return []string{"no such transaction is open"}
		case len(all) == 0:
			return []string{"no transaction is open"}
		}
		return transactionGrid(all).Lines(s)
	})
	if err == nil && slices.ContainsFunc(all, func(t transactions.Transaction) bool {
		return transactions.TooLong(&t, timeout, time.Now())
	}) {
		return errFinding
	}
	return err
}

func transactionGrid(all []transactions.Transaction) *terminal.Grid {
	g := &terminal.Grid{Columns: []terminal.Column{
		{Name: "TRANSACTIONAL ID", Cut: true}, {Name: "PRODUCER", Right: true}, {Name: "OPEN FOR"},
		{Name: "ENDS BY ITSELF", Spare: 2}, {Name: "WHERE"},
	}}
	for _, t := range all {
		id, ends := cmp.Or(t.ID, "(forgotten by its coordinator)"), "not known"
		if t.Stuck {
			ends = "no: it is stuck"
		} else if t.Timeout > 0 {
			ends = t.Since.Add(t.Timeout).Local().Format(time.TimeOnly)
		}
		g.Add(id, strconv.FormatInt(t.Producer, 10), age(time.Since(t.Since)), ends, t.Places())
	}
	return g
}

func (c *console) abortTransactions(
	ctx context.Context, f *cluster.Cluster, chosen []transactions.Transaction, yes bool,
) error {
	if len(chosen) == 0 {
		fmt.Fprintln(c.err, "nothing to end: no open transaction matches. Without an id, --abort ends only transactions that have been open for too long")
		return nil
	}
	var plan strings.Builder
	plan.WriteString("This discards all that these producers wrote in their open transactions, also likes. A producer that still runs gets an error:")
	for _, t := range chosen {
		fmt.Fprintf(&plan, "\n  %s, open for %s, in %s", t.Owner(), age(time.Since(t.Since)), t.Places())
	}
	if err := c.confirm(ctx, plan.String(), yes); err != nil {
		return err
	}
	for _, t := range chosen {
		if err := transactions.Abort(ctx, f, &t); err != nil {
			return err
		}
		c.done("transaction aborted", "transactional_id", t.ID, "producer_id", t.Producer, "partitions", t.Places())
	}
	return nil
}

func (c *console) finishTransactions(
	ctx context.Context, f *cluster.Cluster, chosen []transactions.Transaction, yes bool,
) (undecided error) {
	chosen = slices.DeleteFunc(chosen, func(t transactions.Transaction) bool { return !t.Stuck })
	if len(chosen) == 0 {
		fmt.Fprintln(c.err, "nothing to finish: no stuck transaction matches")
	}
	for _, t := range chosen {
		outcome, err := transactions.OutcomeOf(ctx, f, &t)
		if err != nil {
			return err
		}
		if outcome == markers.Unknown {
			undecided = errors.Join(undecided, fmt.Errorf("cannot tell how the transaction of %s has ended, so it stays open in %s: if no processor runs, start one and try again; otherwise counter transactions --abort %d drops these records, and counter audit then shows what is missing",
				t.Owner(), t.Places(), t.Producer))
			continue
		}
		plan := fmt.Sprintf("The transaction of %s was %s. This ends it in the same way in %s, where it has been open for %s.",
			t.Owner(), outcome, t.Places(), age(time.Since(t.Since)))
		if err := c.confirm(ctx, plan, yes); err != nil {
			return err
		}
		if err := transactions.Finish(ctx, f, &t, outcome); err != nil {
			return err
		}
		c.done("transaction finished", "outcome", outcome, "transactional_id", t.ID, "producer_id", t.Producer,
			"partitions", t.Places())
	}
	return undecided
}
