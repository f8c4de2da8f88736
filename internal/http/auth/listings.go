package auth

import "net/http"

// PermitListing returns a [Refusal] unless a request has a server key or a read-only key, as private listings demand.
func (v *Verifier) PermitListing(r *http.Request) error {
	const rule = "the page, the list of videos, the rankings and the site's history need a server key " +
		"or a read-only key here (COUNTER_LISTINGS is private)"
	switch caller, err := v.Recognize(r); {
	case err != nil, caller.Server != "", caller.Reader != "":
		return err
	case caller.Viewer != "":
		return Refusal{Status: http.StatusForbidden, Detail: rule + ", and a viewer's token is none"}
	}
	return missing(rule + ": send a key of COUNTER_API_KEYS, as Authorization: Bearer KEY")
}
