package engineio

// sendNow writes nothing, so that every message is queued. On Windows, code outside Go's runtime cannot write to
// the runtime's sockets without waiting.
func sendNow(int, []byte) int { return 0 }
