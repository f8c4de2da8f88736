// Package release holds the tests of the scripts that publish a release.
package release
