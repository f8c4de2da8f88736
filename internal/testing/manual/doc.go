// Package manual holds the tests of the pages in docs. They check that links lead somewhere, that the index has every
// page, that the manual keeps its budget of words, that the commands, tests and packages which pages name exist, that
// the alerts fire, and that the KafkaUsers and the IAM policy follow the table of permissions.
package manual
