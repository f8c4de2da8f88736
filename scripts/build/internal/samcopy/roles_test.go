package main

import (
	"strings"
	"testing"
)

func TestRightsBesideARoleAreNamed(t *testing.T) {
	const (
		boundary = "\nGlobals: {Function: {PermissionsBoundary: a}}"
		roles    = "  Narrow: {Type: AWS::IAM::Role}\n  Bounded: {Properties: {PermissionsBoundary: a}}\n"
	)
	for _, c := range []struct{ properties, globals, want string }{
		{"Role: !GetAtt Narrow.Arn, Policies: [a]", "", "Policies or ManagedPolicyArns of the resource Narrow"},
		{"Role: !GetAtt [Narrow, Arn], RolePath: /a/", "", "Path of the resource Narrow"},
		{"Role: {'Fn::GetAtt': [Narrow, Arn]}, Policies: a", "", "the resource Narrow"},
		{"Role: 'arn:aws:iam::1:role/a', Policies: [a]", "", "of that role"},
		{"Role: !GetAtt Narrow.Arn", boundary, "PermissionsBoundary of the resource Narrow"},
		{"Role: !GetAtt Bounded.Arn", boundary, ""},
		{"Role: !GetAtt Narrow.Arn", "", ""},
		{"Role: !If [A, b, !Ref 'AWS::NoValue'], Policies: [a]", "", ""},
		{"Policies: [a]", boundary, ""},
	} {
		function := "  Mine: {Type: AWS::Serverless::Function, Properties: {InlineCode: a, " + c.properties + "}}"
		_, notes := copied(t, head+roles+function+c.globals)
		if !strings.HasSuffix(notes, c.want) || c.want == "" && notes != "" {
			t.Errorf("%s%s: notes %q, want %q", c.properties, c.globals, notes, c.want)
		}
	}
}
