package trace

import "net/http"

// UseTransport lets the tracer reach a server in memory. It must be called before the first span ends.
func (t *Tracer) UseTransport(transport http.RoundTripper) { t.client.Transport = transport }
