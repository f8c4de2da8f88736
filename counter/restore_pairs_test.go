package main

import "testing"

func TestRestoreAfterForcedRepairKeepsAnonymousLikes(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		backup := s.losePairs()
		s.works("repair --force")
		for range 2 {
			s.works("restore --only-pairs " + backup)
			s.totalsAre("cat,35 dog,3")
		}
		if r := s.proven(); r.Pairs != 11 || r.Anonymous != 27 {
			s.Errorf("%+v, want 11 pairs and 27 anonymous likes", r)
		}
	})
}
