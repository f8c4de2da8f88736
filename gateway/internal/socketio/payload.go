package socketio

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Payload holds the arguments of an event or an acknowledgement. They are JSON values, in which
// {"_placeholder":true,"num":n} stands for Attachments[n].
type Payload struct {
	Args        []json.RawMessage
	Attachments [][]byte
}

// payloadOf returns a Payload with the JSON of each argument. An argument of type json.RawMessage
// is treated as JSON that is already encoded.
func payloadOf(args ...any) (Payload, error) {
	p := Payload{Args: make([]json.RawMessage, len(args))}
	for i, arg := range args {
		raw, err := marshal(arg)
		if err != nil {
			return Payload{}, fmt.Errorf("argument %d: %w", i, err)
		}
		p.Args[i] = raw
	}
	return p, nil
}

// marshal is json.Marshal without the escapes for HTML, which would make texts longer.
func marshal(v any) (json.RawMessage, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(b.Bytes(), []byte{'\n'}), nil
}

// array returns a JSON array of the values.
func array(values ...json.RawMessage) json.RawMessage {
	data := []byte{'['}
	for i, v := range values {
		if i > 0 {
			data = append(data, ',')
		}
		data = append(data, v...)
	}
	return append(data, ']')
}

// checkPlaceholders returns an error unless every placeholder in the payload of a binary
// packet stands for one of n attachments.
func checkPlaceholders(data []byte, n int) error {
	var v any
	if err := json.Unmarshal(data, &v); err != nil {
		return fmt.Errorf("%w: %w", errPayload, err)
	}
	return visit(v, n)
}

func visit(v any, n int) error {
	switch v := v.(type) {
	case []any:
		for _, e := range v {
			if err := visit(e, n); err != nil {
				return err
			}
		}
	case map[string]any:
		if v["_placeholder"] == true {
			num, ok := v["num"].(float64)
			if !ok || num < 0 || num >= float64(n) || num != float64(int(num)) {
				return fmt.Errorf("%w: placeholder without an attachment", errAttachments)
			}
			return nil
		}
		for _, e := range v {
			if err := visit(e, n); err != nil {
				return err
			}
		}
	}
	return nil
}
