// Package conform lets tests check the data that programs send and receive against a reference
// document. It uses a complete validator of JSON Schema 2020-12, the dialect of OpenAPI 3.1.
package conform

import (
	"fmt"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Document checks values against the schemas of a document. It is not safe for concurrent use.
type Document struct {
	compiler *jsonschema.Compiler
	schemas  map[string]*jsonschema.Schema
}

// New returns a Document for an OpenAPI or AsyncAPI document that encoding/json has decoded. It makes the
// schemas strict: unless a schema sets additionalProperties, an object may have only the members that the schema
// names. The published schemas allow additional members, since later versions may add some. A test, however, must
// notice a member that the document does not describe.
func New(document map[string]any) (*Document, error) {
	closeObjects(document)
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource(location, document); err != nil {
		return nil, fmt.Errorf("read reference document: %w", err)
	}
	return &Document{c, make(map[string]*jsonschema.Schema)}, nil
}

const location = "document.json"

// closeObjects adds "additionalProperties": false to each schema that has "properties" but no "additionalProperties".
func closeObjects(value any) {
	switch v := value.(type) {
	case map[string]any:
		if _, object := v["properties"].(map[string]any); object && v["additionalProperties"] == nil {
			v["additionalProperties"] = false
		}
		for _, member := range v {
			closeObjects(member)
		}
	case []any:
		for _, element := range v {
			closeObjects(element)
		}
	}
}

// Check validates the JSON text value against a schema of the document. The argument path lists the names of
// the members that lead from the document's root to that schema.
func (d *Document) Check(value string, path ...string) error {
	schema, err := d.schema(path)
	if err != nil {
		return err
	}
	v, err := jsonschema.UnmarshalJSON(strings.NewReader(value))
	if err != nil {
		return fmt.Errorf("%.200q is not JSON: %w", value, err)
	}
	return schema.Validate(v)
}

func (d *Document) schema(path []string) (*jsonschema.Schema, error) {
	members := []string{"#"}
	for _, member := range path { // escape each member for a JSON pointer (RFC 6901), and then for a URL
		member = strings.NewReplacer("~", "~0", "/", "~1").Replace(member)
		members = append(members, strings.NewReplacer("%", "%25", "{", "%7B", "}", "%7D", " ", "%20").Replace(member))
	}
	pointer := strings.Join(members, "/")
	if s := d.schemas[pointer]; s != nil {
		return s, nil
	}
	s, err := d.compiler.Compile(location + pointer)
	if err != nil {
		return nil, fmt.Errorf("schema %s: %w", pointer, err)
	}
	d.schemas[pointer] = s
	return s, nil
}
