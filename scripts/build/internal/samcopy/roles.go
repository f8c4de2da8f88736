package main

import (
	"cmp"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// roleProperties are the properties of a function that SAM uses only for the IAM role that it generates. For each,
// place is the property that does the same in a role that the user defines.
var roleProperties = []struct{ name, place string }{
	{"Policies", "Policies or ManagedPolicyArns"},
	{"PermissionsBoundary", "PermissionsBoundary"},
	{"RolePath", "Path"},
	{"AssumeRolePolicyDocument", "AssumeRolePolicyDocument"},
}

// ignoredRights warns of each of the roleProperties on a function that names its own Role. SAM then generates no role,
// and silently ignores them, so the function would not get the rights that the user meant to give it.
func ignoredRights(template *yaml.Node) (notes []string) {
	for name, resource := range members(get(template, "Resources")) {
		role := get(resource, "Properties", "Role")
		// A condition may leave the Role out, and SAM then generates one after all.
		conditional := role.Tag == "!If" || !get(role, "Fn::If").IsZero()
		if get(resource, "Type").Value != "AWS::Serverless::Function" || role.IsZero() || conditional {
			continue
		}
		owner, ownerName := roleResource(template, role)
		for _, p := range roleProperties {
			// A value in the section Globals may be meant for other functions. If the role has that property too, the
			// user has done all that is needed, and gets no warning.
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

// roleResource returns the resource that a function's Role refers to, as in "!GetAtt MyRole.Arn", and a phrase that
// names it in a warning. For a role from outside the template, it returns zero values.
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
