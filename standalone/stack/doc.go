// Package stack runs the whole path of a like in one process: an embedded Kafka
// broker, the API, a processor, the eraser, and the gateway with the page. `make run` starts
// it; tests start it on free ports.
//
// Callers need not care about the embedded broker, or about the order in which the
// parts start and stop. The API, the processor and the gateway have the same code and
// settings as when they run as separate programs. This package itself counts nothing,
// and the parts exchange data only through Kafka's protocol, over a socket.
package stack
