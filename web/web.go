// Package web holds the built page: the files that a gateway serves at /.
//
// The built page, dist/, is committed, so that a program that serves it can be built
// without Node. `make build-web` rebuilds the page, and CI fails if the committed page
// differs from a fresh build.
package web

import (
	"embed"
	"io/fs"
)

//go:embed all:dist
var built embed.FS

// Page returns the files of dist/: the page, everything that it loads, and the scripts
// like-counter.js and like-button.js for other pages. The names of files below assets/
// change with their content.
func Page() fs.FS {
	page, err := fs.Sub(built, "dist")
	if err != nil {
		panic("web: " + err.Error()) // the path is a constant and valid
	}
	return page
}
