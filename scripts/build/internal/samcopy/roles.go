package main

import (
	"cmp"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// roleProperties are the properties of a function that only shape the role which SAM makes for it. Each has its place
// in a role of one's own.
var roleProperties = []struct{ name, place string }{
	{"Policies", "Policies or ManagedPolicyArns"},
	{"PermissionsBoundary", "PermissionsBoundary"},
	{"RolePath", "Path"},
	{"AssumeRolePolicyDocument", "AssumeRolePolicyDocument"},
}

// ignoredRights warns of the properties that SAM drops without a word because their function names a role.
func ignoredRights(template *yaml.Node) (notes []string) {
	for name, resource := range members(get(template, "Resources")) {
		role := get(resource, "Properties", "Role")
		conditional := role.Tag == "!If" || !get(role, "Fn::If").IsZero() // SAM may then make a role after all
		if get(resource, "Type").Value != "AWS::Serverless::Function" || role.IsZero() || conditional {
			continue
		}
		owner, ownerName := roleResource(template, role)
		for _, p := range roleProperties {
			// The section Globals also serves other functions, so a value may have to stand in both places.
			inherited := get(resource, "Properties", p.name).IsZero()
			alsoInRole := !get(owner, "Properties", p.place).IsZero()
			if property(template, resource, p.name).IsZero() || inherited && alsoInRole {
				continue
			}
			notes = append(notes, fmt.Sprintf("warning: SAM ignores %s for %s, because that function has a Role: "+
				"put it into %s of %s", p.name, name, p.place, cmp.Or(ownerName, "that role")))
		}
	}
	return notes
}

// roleResource returns the resource whose attribute a function's Role is, and a phrase that names it. For a role from
// outside the template, it returns zero values.
func roleResource(template, role *yaml.Node) (resource *yaml.Node, phrase string) {
	attribute := get(role, "Fn::GetAtt")
	if role.Tag == "!GetAtt" {
		attribute = role
	}
	if attribute.Kind == yaml.SequenceNode && len(attribute.Content) > 0 {
		attribute = attribute.Content[0]
	}
	name, _, _ := strings.Cut(attribute.Value, ".")
	resource = get(template, "Resources", name)
	if resource.IsZero() {
		return resource, ""
	}
	return resource, "the resource " + name
}
