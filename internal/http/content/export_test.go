package content

var (
	AcceptsGzip = acceptsGzip
	EntityTag   = entityTag
)
