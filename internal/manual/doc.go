// Package manual holds the tests of the pages in docs. They check that links lead somewhere, that the index has
// every page, that the commands which remedies name exist, and that the alerts fire.
package manual
