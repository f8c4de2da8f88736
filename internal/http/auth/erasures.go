package auth

import "net/http"

// PermitErasure returns a [Refusal] unless the caller may erase videos. No value of COUNTER_ANONYMOUS lets a
// stranger do that.
func (v *Verifier) PermitErasure(c Caller) error {
	switch {
	case c.Server != "", c.Local && !v.anonymous.Restricts():
		return nil
	case c.Viewer != "":
		return Refusal{Status: http.StatusForbidden, Detail: "erasing videos needs a server key, " +
			"and a viewer's token is none: send this request from your server, with its key"}
	case v.anonymous.Restricts():
		return missing("erasing videos needs a server key" + sendKey)
	}
	return missing("erasing videos needs a server key" + v.orLocal() + sendKey)
}
