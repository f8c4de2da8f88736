package status

// holdWarning explains final counts that are overdue because PARTITION holds its watermark for VIEWER.
func (s *sight) holdWarning(warn adder) {
	for _, stage := range s.stages {
		for p, o := range stage.committed {
			if o.Hold != nil && s.leader(stage.name, p) != "" {
				warn("wait: they go on as the viewers' likes are counted, or after five minutes in which none is",
					"final counts wait for a backlog of viewers' likes, so that each counts in the minute of its click")
				return
			}
		}
	}
}
