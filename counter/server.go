package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/checkup"
)

// serverCommand returns the commands on which the scripts of deploy/one-server are built.
func serverCommand(c *console) *cobra.Command {
	server := checkup.Installed(c.getenv("LIKES_DATABASE_URL") != "")
	cmd := &cobra.Command{
		Use:               "server",
		Short:             `The inner parts of the command "likes"`,
		Hidden:            true,
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // most need no settings
	}
	cmd.AddCommand(serverSettingsCommand(c), serverBackupCommand(c), &cobra.Command{
		Use:   "problems",
		Short: "Print why /health fails",
		Args:  cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) {
			for _, p := range server.Problems(cmd.Context()) {
				fmt.Fprintf(c.out, "/health fails, because %s: %s\n", p.Public, p.Detail)
			}
		},
	}, &cobra.Command{
		Use:   "refusals",
		Short: "Print the limits that have turned visitors away",
		Args:  cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) {
			for _, line := range server.Refusals(cmd.Context()) {
				fmt.Fprintln(c.out, line)
			}
		},
	}, &cobra.Command{
		Use:   "health ADDRESS",
		Short: "Serve /health",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s := &http.Server{Addr: args[0], Handler: server, ReadHeaderTimeout: 10 * time.Second}
			context.AfterFunc(cmd.Context(), func() { _ = s.Close() })
			if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
				return fmt.Errorf("serve /health: %w", err)
			}
			return nil
		},
	})
	return cmd
}
