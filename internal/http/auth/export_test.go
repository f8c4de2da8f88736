package auth

import "distributed-counter/likes"

// AwaitRead waits for the running read of the keys, if there is one.
func (v *Verifier) AwaitRead() {
	k := v.tokens.provider.keys
	k.mu.Lock()
	done := k.reading
	k.mu.Unlock()
	if done != nil {
		<-done
	}
}

// ForgetTokens empties the cache of verified tokens.
func (v *Verifier) ForgetTokens() {
	v.tokens.mu.Lock()
	defer v.tokens.mu.Unlock()
	clear(v.tokens.cached)
}

// SignAnyExpiry makes a ticket whose expiry [Tickets.Sign] would refuse.
func SignAnyExpiry(secret, expiry string, video likes.VideoID) string {
	return newStamp(secret).sign(expiry, video)
}
