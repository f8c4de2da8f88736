package respond

var (
	AcceptsGzip = acceptsGzip
	EntityTag   = entityTag
)
