package clients

// SendNow writes nothing, so that every message is queued. On Windows, code outside Go's runtime cannot write to
// the runtime's sockets without waiting.
func SendNow(int, []byte) int { return 0 }
