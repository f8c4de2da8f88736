package server

import (
	"net/http"

	"distributed-counter/internal/problem"
)

// serveCaller answers GET /whoami.
func (g *gateway) serveCaller(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", private)
	caller, err := g.verifier.Recognize(r)
	if err != nil {
		return err
	}
	problem.WriteJSON(w, r, http.StatusOK, caller)
	return nil
}

// private is the header Cache-Control of an answer that depends on the caller.
const private = "private, no-store"
