package auth

import "net/http"

// Listings says who may see videos that a request does not name.
type Listings string

// The values of COUNTER_LISTINGS. The empty string means Public.
const (
	Public       Listings = "public"  // anybody sees everything
	AutoListings Listings = "auto"    // rankings and the site's sums need a key, except in a trial
	Private      Listings = "private" // so do the page and the list of videos
)

// GuardsRankings reports whether a request needs a key for the rankings and the site's sums.
func (v *Verifier) GuardsRankings(l Listings, r *http.Request) bool {
	return l == Private || l == AutoListings && !v.Trusts(r)
}

// PermitListing returns a [Refusal] unless a request has a server key or a read-only key.
func (v *Verifier) PermitListing(l Listings, r *http.Request) error {
	rule := "the page, the list of videos, the rankings and the site's history need a server key " +
		"or a read-only key here (COUNTER_LISTINGS is private, as always if counts need tickets)"
	if l == AutoListings {
		rule = "rankings and the site's sums need a key" + v.orLocal() + ", unless COUNTER_LISTINGS is public"
	}
	switch caller, err := v.Recognize(r); {
	case err != nil, caller.Server != "", caller.Reader != "":
		return err
	case caller.Viewer != "":
		return Refusal{Status: http.StatusForbidden, Detail: rule + ", and a viewer's token is none"}
	}
	return missing(rule + sendKey)
}
