//go:build !checkloans

package loan

// End does nothing in this build, and neither does anything else in this file. checked.go describes them.
func End([]byte) {}

func Clear[T any]([]T) {}

func During(use func(key, value []byte)) func(key, value []byte) { return use }

type Book struct{}

func (*Book) End() {}

func (*Book) Bytes(p []byte) []byte { return p }

func (*Book) String(s string) string { return s }

func Structs[T any](_ *Book, all []*T) []*T { return all }
