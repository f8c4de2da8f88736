package trace

// Valid reports whether a value of the header [Header] is well-formed.
func Valid(header string) bool {
	_, _, ok := parse(header)
	return ok
}
