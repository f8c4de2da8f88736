// Package manual holds the tests of the pages in docs. They check that links lead somewhere, that the index has
// every page, that the commands, tests and packages which pages name exist, and that the alerts fire.
package manual
