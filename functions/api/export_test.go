package api

// OccupySearches makes requests for pages of the list wait, until release is called.
func (a *API) OccupySearches() (release func()) {
	for range cap(a.videos.Turns) {
		a.videos.Turns <- struct{}{}
	}
	return func() {
		for range cap(a.videos.Turns) {
			<-a.videos.Turns
		}
	}
}
