package auth

import (
	"slices"
	"strings"
)

// Kind is the letter before a ticket's expiry, which says what the ticket allows. The MAC covers it.
type Kind string

// These are the kinds of tickets. Sites sign them, so the letters must never change.
const (
	LikeAndSee   Kind = ""
	OnlySee      Kind = "s"
	OnlyLike     Kind = "l"
	HeartsAndSee Kind = "h"
)

// grant is what a kind of ticket allows.
type grant struct {
	uses      []Use
	otherwise ticketFault
}

var grants = map[Kind]*grant{
	LikeAndSee: {[]Use{Read, Like},
		"allows no hearts: sign it with the letter h, or send the batch from your server, with its key"},
	OnlySee:      {[]Use{Read}, "only shows counts, since it has the letter s: get another from the site"},
	OnlyLike:     {[]Use{Like}, "only allows a like, since it has the letter l: get another from the site"},
	HeartsAndSee: {[]Use{Read, Hearts}, "allows hearts and no other like, since it has the letter h: send it with POST /likes"},
}

func (g *grant) allows(use Use) bool { return slices.Contains(g.uses, use) }

// KindOf returns the kind that a ticket claims to be of. It verifies nothing.
func KindOf(ticket string) Kind {
	ticket = strings.TrimSpace(ticket)
	if ticket != "" && grants[Kind(ticket[:1])] != nil {
		return Kind(ticket[:1])
	}
	return LikeAndSee
}
