package settings

import (
	"errors"

	"distributed-counter/internal/http/auth"
)

// Tickets returns what needs a ticket, and how tickets are verified.
func (s Settings) Tickets() auth.Tickets {
	return auth.Tickets{Secret: s.TicketSecret, SecondSecret: s.TicketSecondSecret,
		ReadSecret: secretReader(s.TicketSecretID), LikesOnly: s.TicketFor == "likes"}
}

// closeListings makes the listings private if counts need tickets, since a ranking shows counts too.
func closeListings(s *Settings) error {
	if !s.Tickets().GuardCounts() {
		return nil
	}
	if auth.Listings(s.Listings) == auth.Public {
		return errors.New(`COUNTER_LISTINGS is "public": expected auto or private, since rankings would show the counts that tickets hide; ` +
			"if counts are to stay public, set COUNTER_TICKET_FOR to likes")
	}
	s.Listings = string(auth.Private)
	return nil
}

func ticketRows() []Setting {
	const both = "api, gateway"
	return []Setting{
		row("COUNTER_TICKET_SECRET", "", both,
			"the secret with which your site signs tickets, which visitors then need (see backend.md); it is never logged",
			secretIn(func(s *Settings) *string { return &s.TicketSecret })).
			hidden(),
		row("COUNTER_TICKET_SECOND_SECRET", "", both,
			"during a rotation, another secret whose tickets are accepted; it signs nothing, and is never logged",
			secretIn(func(s *Settings) *string { return &s.TicketSecondSecret })).
			hidden(),
		row("COUNTER_TICKET_SECRET_ID", "", api,
			"a secret in AWS Secrets Manager whose whole value a Lambda uses instead of COUNTER_TICKET_SECRET",
			text(func(s *Settings) *string { return &s.TicketSecretID }, 2048)),
		row("COUNTER_TICKET_FOR", "all", both,
			"what needs a ticket, if there is a secret: with all, likes and counts; with likes, counts stay public",
			oneOf(func(s *Settings, v string) { s.TicketFor = v }, "all", "likes")),
	}
}
