// Package outfile creates the files that the verbs write, and has the rule for an older file of the same name: a new
// file replaces only one of its own kind, and no better one.
//
// Names say nothing here, since a shell's pattern or a typo can put any file in the place of the output. Each kind
// recognizes its files by their content.
package outfile

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/atomicfile"
)

// A Kind is a kind of file, such as a backup.
type Kind struct {
	Name   string // with its article
	Source string // what the origins of its files name, such as "fleet"
	// Measure reads a file, which is unpacked already, and reports whether it is of this kind. It measures a damaged
	// file as far as it can be read.
	Measure func(path string, r io.Reader) (c Contents, ours bool)
}

// Contents is what two files of one kind are compared by.
type Contents struct {
	// Origins has the names of the file's source, and of those that this source goes on from. It is nil if unknown.
	Origins     []string
	Likes, Rows float64
	// Sample is nil except for a table without a manifest, which a person may have written, or a shell's redirection.
	// It has the ids of the first rows, and whether the new file has them too.
	Sample map[string]bool
}

// GoesOnFrom reports whether two files have an origin in common.
func (c Contents) GoesOnFrom(old Contents) bool {
	return slices.ContainsFunc(old.Origins, func(name string) bool { return slices.Contains(c.Origins, name) })
}

// mostlyGone reports whether the new file lacks most rows of the sample.
func (c Contents) mostlyGone() bool {
	gone := 0
	for _, kept := range c.Sample {
		if !kept {
			gone++
		}
	}
	return 2*gone > len(c.Sample)
}

// FarAbove reports whether c has more than twice the likes or the rows of another file, and at least ten more.
func (c Contents) FarAbove(other Contents) bool {
	const few = 10
	farMore := func(a, b float64) bool { return a > 2*b && a >= b+few }
	return farMore(c.Likes, other.Likes) || farMore(c.Rows, other.Rows)
}

// Read returns the contents of the file at path. A missing or empty file has none, and neither has a pipe or a device.
// Read fails for a file of another kind, and for one that it cannot open.
func (k Kind) Read(path string) (Contents, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return Contents{}, nil // creating the file reports a path that cannot be used
	}
	file, err := os.Open(path)
	if err != nil {
		return Contents{}, fmt.Errorf("cannot tell whether the file may be overwritten: %w", err)
	}
	defer file.Close()
	in := bufio.NewReader(file)
	if head, _ := in.Peek(2); string(head) == "\x1f\x8b" {
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return Contents{}, k.foreign(path)
		}
		in = bufio.NewReader(unpacked)
	}
	if _, err := in.Peek(1); errors.Is(err, io.EOF) {
		return Contents{}, nil
	}
	c, ours := k.Measure(path, in)
	if !ours {
		return Contents{}, k.foreign(path)
	}
	return c, nil
}

func (k Kind) foreign(path string) error {
	return fmt.Errorf("%s exists, and is not %s, so it must not be overwritten: name another file, or move that one away",
		path, k.Name)
}

// WhySpare returns why a file with the given contents must not replace the one at path, or nil if it may.
func (k Kind) WhySpare(path string, now Contents) error {
	old, err := k.Read(path)
	if err != nil {
		return err
	}
	return k.compare(path, old, now)
}

// compare returns an error if the old file may be the last copy of some likes. After a loss, a new and empty fleet or
// gateway writes flawless files too.
func (k Kind) compare(path string, old, now Contents) error {
	const remedy = "if likes were lost, bring them back from it; otherwise move it away, or add --strict=false"
	switch {
	case old.Likes == 0 && old.Rows == 0:
	case old.mostlyGone():
		return doubt.UnmarkedFile.Errorf("%s has no manifest, and other rows than the new file, "+
			"so it may be your own table: name another file, move that one away, or add --strict=false", path)
	case old.Origins != nil && now.Origins != nil && !now.GoesOnFrom(old):
		return doubt.ForeignFile.Errorf("%s is from another %s, or from before this one began anew: %s", path,
			k.Source, remedy)
	case old.FarAbove(now):
		return doubt.LargerFile.Errorf("%s has more than twice as much as the new file: %s", path, remedy)
	}
	return nil
}

// An Option changes how a [File] treats an older one.
type Option func(*File)

// Strict is the option --strict, which is on by default. Without it, a better file is replaced too, but never one of
// another kind.
func Strict(on bool) Option { return func(f *File) { f.strict = on } }

// A File is written under a temporary name, and ends with Commit or Discard.
type File struct {
	*atomicfile.File
	Origins []string // of the new file, if its content does not name them

	kind   Kind
	strict bool
	old    Contents
}

// Create begins a file as [atomicfile.Create] does. It refuses a file of another kind at once, so that a wrong name
// costs no waiting.
func (k Kind) Create(path string, mode fs.FileMode, options ...Option) (*File, error) {
	draft, err := atomicfile.Create(path, mode)
	if err != nil {
		return nil, err
	}
	return k.begin(draft, options)
}

// CreateForService is like [Kind.Create], with [atomicfile.CreateForService].
func (k Kind) CreateForService(path string, options ...Option) (*File, error) {
	draft, err := atomicfile.CreateForService(path)
	if err != nil {
		return nil, err
	}
	return k.begin(draft, options)
}

func (k Kind) begin(draft *atomicfile.File, options []Option) (*File, error) {
	old, err := k.Read(draft.Path)
	if err != nil {
		draft.Discard()
		return nil, err
	}
	f := &File{File: draft, kind: k, strict: true, old: old}
	for _, set := range options {
		set(f)
	}
	return f, nil
}

// Has tells the file that it has a row with these ids, as in [Contents.Sample].
func (f *File) Has(ids []byte) {
	if _, sampled := f.old.Sample[string(ids)]; sampled {
		f.old.Sample[string(ids)] = true
	}
}

// WhySpare returns why the file, once it is written, must not replace the older one, or nil if it may.
func (f *File) WhySpare() error {
	if !f.strict || f.old.Likes == 0 && f.old.Rows == 0 {
		return nil
	}
	now, err := f.kind.Read(f.Name())
	if err != nil {
		return err
	}
	if f.Origins != nil {
		now.Origins = f.Origins
	}
	if err := f.kind.compare(f.Path, f.old, now); err != nil {
		return err
	}
	f.old = Contents{} // so that Commit does not read the file again
	return nil
}

// Commit gives the file its name, unless the older one is better.
func (f *File) Commit() error { return f.CommitAfter(func() error { return nil }) }

// CommitAfter is like Commit, and calls 'first' once it is settled that the older file goes.
func (f *File) CommitAfter(first func() error) error {
	if err := f.WhySpare(); err != nil {
		return err
	}
	if err := first(); err != nil {
		return err
	}
	return f.File.Commit()
}

// CommitAside gives the file another name in the same folder, for which the caller has asked [Kind.WhySpare].
func (f *File) CommitAside(path string) error {
	f.Target = path
	return f.File.Commit()
}
