package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

func keyCommand(c *console) *cobra.Command {
	var readOnly bool
	cmd := &cobra.Command{
		Use:   "key [NAME]",
		Short: "Make a server key, with which a server of yours sends likes, or a read-only key",
		Long: `Prints a new random server key, and its entry for COUNTER_API_KEYS. The entry has
only the name and a hash, so the key cannot be shown again. Nothing is stored or
sent. NAME is "server" by default, or "reader" with --read-only.

A read-only key opens /overview and the other private listings. It neither writes
nor reads viewers' likes, so a browser may keep it.`,
		Args:              cobra.MaximumNArgs(1),
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // it needs no settings
		RunE: func(_ *cobra.Command, args []string) error {
			newKey, name := auth.NewServerKey, "server"
			use, header := "Your server sends this header.", "Authorization: Bearer "
			if readOnly {
				newKey, name = auth.NewReadOnlyKey, "reader"
				use, header = "Enter this key on the page /overview.", ""
			}
			key, entry, err := newKey(append(args, name)[0])
			if err != nil {
				return err
			}
			return c.print(map[string]string{"key": key, "entry": entry}, func(terminal.Screen) []string {
				return []string{
					use + " Keep it secret; it cannot be shown again:", "",
					"    " + header + key, "",
					"Give the API and the gateways this setting. Separate several entries by commas:", "",
					"    COUNTER_API_KEYS=" + entry,
				}
			})
		},
	}
	cmd.Flags().BoolVar(&readOnly, "read-only", false, "make a key that only reads listings")
	return cmd
}

var ticketKinds = map[string]auth.Kind{
	"both": auth.LikeAndSee, "see": auth.OnlySee, "like": auth.OnlyLike, "hearts": auth.HeartsAndSee,
}

const ticketKindNames = "see, like, both, or hearts"

func ticketCommand(c *console) *cobra.Command {
	var lifetime time.Duration
	var allows string
	cmd := &cobra.Command{
		Use:   "ticket VIDEO",
		Short: "Make a ticket, with which a visitor likes and sees one video",
		Long: `Prints a ticket for a video, signed with COUNTER_TICKET_SECRET. That setting must
be as the API and the gateways have it. With --for 0, the ticket never expires,
which suits a static page or a badge. Only a new secret revokes such a ticket.`,
		Example: `  curl "localhost:8000/videos/cat/likes?ticket=$(counter ticket cat)"
  counter ticket --allow hearts --for 6h live`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			video, err := likes.ParseAddressableID([]byte(args[0]))
			if err != nil {
				return err
			}
			kind, known := ticketKinds[allows]
			if !known {
				return fmt.Errorf("a ticket cannot allow %q: use --allow with %s", allows, ticketKindNames)
			}
			var expires time.Time
			switch {
			case lifetime >= time.Second:
				expires = time.Now().Add(lifetime)
			case lifetime != 0:
				return errors.New("the ticket would expire at once: use --for with 1s or more, or with 0 for never")
			}
			ticket, err := c.settings.Tickets().Sign(kind, video, expires)
			if err != nil {
				return err
			}
			return c.print(map[string]string{"ticket": ticket}, func(terminal.Screen) []string { return []string{ticket} })
		},
	}
	cmd.Flags().DurationVar(&lifetime, "for", time.Hour, "how long the ticket is valid; 0 for ever")
	cmd.Flags().StringVar(&allows, "allow", "both", "what the ticket allows: "+ticketKindNames)
	return cmd
}

func tokenCommand(c *console) *cobra.Command {
	var lifetime time.Duration
	cmd := &cobra.Command{
		Use:   "token VIEWER",
		Short: "Make a viewer's token, for trying things out",
		Long: `Prints a token for a viewer, signed with COUNTER_TOKEN_SECRET. That setting,
COUNTER_TOKEN_ISSUER and COUNTER_TOKEN_AUDIENCE must be as the API has them.`,
		Example: `  curl -H "Authorization: Bearer $(counter token ann)" localhost:3000/whoami`,
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if lifetime < time.Second {
				return errors.New("the token would expire at once: use --for with 1s or more")
			}
			token, err := c.settings.Auth(nil).Sign(args[0], time.Now().Add(lifetime))
			if err != nil {
				return err
			}
			return c.print(map[string]string{"token": token}, func(terminal.Screen) []string { return []string{token} })
		},
	}
	cmd.Flags().DurationVar(&lifetime, "for", time.Hour, "how long the token is valid")
	return cmd
}
