package likes

// Topics holds the names of the topics. Other programs may use the public ones;
// the format of the internal ones may change with each version.
//
// Processors write in transactions, with viewers also to the ingestion topic. Read with
// isolation.level=read_committed: otherwise a reader also gets the records of
// aborted transactions. The offsets that a reader sees have gaps, because the marker at
// the end of each transaction takes up an offset.
type Topics struct {
	Ingestion    string               // public: likes; one record can stand for several likes
	Repartition  string               // internal: sums of likes, by video
	Positions    string               // internal: how far each ingestion partition has been read
	Aggregations [len(Windows)]string // public: final counts, one topic per window length
	Live         string               // public: running counts, compacted
	Changelog    string               // internal: published state per video, compacted
	Dead         string               // public: what cannot be counted, with the reason
	Resize       string               // internal: exists while "counter resize" runs
	Erasures     string               // internal: requests to erase videos; "counter eraser" creates it
}

// DefaultTopics returns the default names. This counter replaces an older system, and
// the topics that already existed in that system keep their names.
func DefaultTopics() Topics {
	return Topics{
		Ingestion:    "video_clicks_ingestion",
		Repartition:  "video_clicks_partitioned",
		Aggregations: [...]string{"video_aggregations_1", "video_aggregations_5", "video_aggregations_10"},
		Live:         "video_likes_live",
		Dead:         "video_clicks_dead",
	}.WithInternal()
}

// WithInternal returns t with the derived names filled in. Positions and Erasures are derived from
// the name of the ingestion topic. Changelog and Resize are derived from the name of
// the repartition topic.
func (t Topics) WithInternal() Topics {
	t.Positions = t.Ingestion + "-positions"
	t.Erasures = t.Ingestion + "-erasures"
	t.Changelog = t.Repartition + "-changelog"
	t.Resize = t.Repartition + "-resize"
	return t
}
