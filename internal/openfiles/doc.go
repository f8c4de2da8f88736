// Package openfiles knows how many files the process may open. Connections count as files.
package openfiles
