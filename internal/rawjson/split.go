package rawjson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"sync"
)

var options = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// Options returns the options with which a decoder checks only the syntax.
func Options() []jsontext.Options { return options }

// Valid reports whether a text is one JSON value.
func Valid(text []byte) bool { return jsontext.Value(text).IsValid(options...) }

// splitter reads from a bytes.Buffer, which a decoder neither copies nor changes.
type splitter struct {
	source  bytes.Buffer
	decoder jsontext.Decoder
}

var splitters = sync.Pool{New: func() any { return new(splitter) }}

// Each calls see for each member of an object, or with a nil name for each element of an array. The text must be one
// of these. The values are slices of it.
func Each(text []byte, see func(name, value []byte) error) error {
	s, _ := splitters.Get().(*splitter)
	defer splitters.Put(s)
	s.source = *bytes.NewBuffer(text)
	d := &s.decoder
	d.Reset(&s.source, options...)
	open, err := d.ReadToken()
	if err != nil {
		return err
	}
	isObject := open.Kind() == '{'
	for d.PeekKind() != '}' && d.PeekKind() != ']' {
		var name []byte
		if isObject {
			if name, err = d.ReadValue(); err != nil {
				return err
			}
			name, _ = Unquote(name) // half of a character only makes it an unknown name
		}
		value, err := d.ReadValue()
		if err != nil {
			return err
		}
		end := int(d.InputOffset())
		if err := see(name, text[end-len(value):end]); err != nil {
			return err
		}
	}
	return nil
}

// ErrHalf is the error of [Unquote].
var ErrHalf = errors.New("the JSON string contains only half of a UTF-16 surrogate pair")

// Unquote decodes a JSON string whose syntax is valid. If it has no escapes, the result aliases the argument. With
// [ErrHalf], the result has U+FFFD for each half.
func Unquote(quoted []byte) ([]byte, error) {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1], nil
	}
	text, err := jsontext.AppendUnquote(nil, quoted)
	if err != nil {
		return text, ErrHalf
	}
	return text, nil
}
