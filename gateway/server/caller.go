package server

import "net/http"

// serveCaller answers GET /whoami.
func (g *gateway) serveCaller(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", private)
	caller, err := g.verifier.Identify(r)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	writeBody(w, r, http.StatusOK, encode(caller))
	return nil
}

// private is the header Cache-Control of an answer that depends on the caller.
const private = "private, no-store"
