//go:build synctests

package faketime

// tagged reports whether the Kafka client's locks are channels.
const tagged = true
