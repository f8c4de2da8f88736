// Package loan finds uses of memory after its loan has ended.
//
// Code that reuses a buffer lends it: the result is "valid until" some later call. A late use mostly sees the old
// bytes, so tests pass by luck. With the build tag checkloans, which the test scripts set, this package overwrites the
// memory as soon as the loan ends. Without the tag, its functions are empty, and the compiler removes their calls.
package loan
