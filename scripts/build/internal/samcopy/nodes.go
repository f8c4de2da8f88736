package main

import (
	"iter"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// This file has helpers for YAML nodes. The template is edited as nodes, because decoding it into Go values would lose
// CloudFormation's tags, such as !Ref.

// members yields the keys and values of a mapping, and nothing for any other node.
func members(n *yaml.Node) iter.Seq2[string, *yaml.Node] {
	return func(yield func(string, *yaml.Node) bool) {
		if n.Kind != yaml.MappingNode {
			return
		}
		for pair := range slices.Chunk(n.Content, 2) {
			if !yield(pair[0].Value, pair[1]) {
				return
			}
		}
	}
}

// get returns the node at a path of keys. If there is none, it returns a zero node and not nil, so that callers can
// read its fields without a check.
func get(n *yaml.Node, path ...string) *yaml.Node {
	if len(path) == 0 {
		return n
	}
	for key, value := range members(n) {
		if key == path[0] {
			return get(value, path[1:]...)
		}
	}
	return &yaml.Node{}
}

// set adds or replaces a member of a mapping.
func set(n *yaml.Node, key string, value *yaml.Node) {
	if old := get(n, key); !old.IsZero() {
		*old = *value
		return
	}
	n.Content = append(n.Content, scalar(key), value)
}

// remove deletes a member of a mapping.
func remove(n *yaml.Node, key string) {
	if i := slices.Index(n.Content, get(n, key)); i > 0 {
		n.Content = slices.Delete(n.Content, i-1, i+1)
	}
}

func scalar(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// expand returns a deep copy in which YAML's aliases and merge keys (<<) are written out. Resources can share a node
// through them, and a change of one resource would then change the others too. The copy has no comments.
func expand(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return expand(n.Alias)
	}
	c := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value}
	// In folded text (>), the encoder would add line breaks around indented lines, and so change the value.
	c.Style &^= yaml.FoldedStyle
	for _, child := range n.Content {
		c.Content = append(c.Content, expand(child))
	}

	// A mapping's own keys win over merged ones, and an earlier source wins over a later one.
	merged := get(c, "<<")
	remove(c, "<<")
	sources := []*yaml.Node{merged}
	if merged.Kind == yaml.SequenceNode {
		sources = merged.Content
	}
	for _, source := range sources {
		for key, value := range members(source) {
			if get(c, key).IsZero() {
				set(c, key, value)
			}
		}
	}
	return c
}

// refers reports whether a part of a template uses a parameter, through Ref or as ${Name} in a text.
func refers(n *yaml.Node, parameter string) bool {
	return n.Tag == "!Ref" && n.Value == parameter ||
		get(n, "Ref").Value == parameter ||
		strings.Contains(n.Value, "${"+parameter+"}") ||
		slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return refers(child, parameter) })
}
