package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

const head = `
Parameters:
  Architecture: {Default: arm64, AllowedValues: [arm64, x86_64]}
  Color: {Type: String}
Resources:
  Other: &other {Type: AWS::Serverless::Function, Properties: {CodeUri: &zip a.zip}}
`

func copied(t *testing.T, source string) (template *yaml.Node, notes string) {
	t.Helper()
	b := build{root: t.TempDir(), folder: "dist/videos", samFolder: ".aws-sam/build", architecture: "x86_64"}
	if err := os.Mkdir(filepath.Join(b.root, "mine"), 0o755); err != nil {
		t.Fatal(err)
	}
	text, all, err := b.copyTemplate([]byte(source))
	if err != nil {
		t.Fatal(err)
	}
	template, err = parse(text)
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return template, strings.Join(all, "\n")
}

func TestPathsOfAdditions(t *testing.T) {
	const (
		function = "{Type: AWS::Serverless::Function, Properties: "
		layer    = "{Type: AWS::Serverless::LayerVersion, Properties: "
		built    = "../.aws-sam/build/Mine"
		refused  = "Mine"
	)
	for _, c := range []struct{ resource, path, note string }{
		{function + "{CodeUri: mine}}", built, "run sam build"},
		{function + "{CodeUri: './mine/'}} # mine", built, "run sam build"},
		{function + "{Handler: a}}", built, "run sam build"},
		{function + "{Handler: a}}\nGlobals: {Function: {CodeUri: b.zip}}", "../b.zip", ""},
		{function + "{CodeUri: mine}, Metadata: {SkipBuild: True}}", "../mine", ""},
		{function + "{CodeUri: *zip}}", "../a.zip", ""},
		{"{<<: *other}", "../a.zip", ""},
		{"{<<: [*other], Properties: {CodeUri: b.zip}}", "../b.zip", ""},
		{function + "{CodeUri: dist/lambda/}}", "videos", ""},
		{function + "{CodeUri: ../mine}}", "../mine", ""},
		{function + "{CodeUri: /srv/mine}}", "/srv/mine", "absolute"},
		{function + "{CodeUri: 's3://bucket/key'}}", "s3://bucket/key", ""},
		{function + "{CodeUri: !Ref Color}}", "Color", ""},
		{function + "{InlineCode: a}}", "", ""},
		{function + "{PackageType: Image, ImageUri: a}}", "", ""},
		{function + "{PackageType: Image}, Metadata: {DockerContext: mine}}", "", useSAMsTemplate},
		{function + "{CodeUri: mine}, Metadata: {BuildMethod: esbuild}}", refused, useSAMsTemplate},
		{function + "{CodeUri: mine, Architectures: [!Ref Architecture]}}", refused, "write x86_64"},
		{function + "{Runtime: nodejs22.x, Architectures: [!Ref Architecture]}}", built, "run sam build"},
		{layer + "{ContentUri: mine}}", "../mine", ""},
		{layer + "{ContentUri: mine}, Metadata: {BuildMethod: makefile}}", built, "run sam build"},
		{"{Type: AWS::Serverless::StateMachine, Properties: {DefinitionUri: a.json}}", "../a.json", ""},
		{"{Type: AWS::Serverless::Application, Properties: {Location: a.yaml}}", refused, useSAMsTemplate},
	} {
		template, notes := copied(t, head+"  Mine: "+c.resource)
		mine := get(template, "Resources", "Mine")
		path, _, _ := strings.Cut(get(mine, "Properties", pathProperties[get(mine, "Type").Value]).Value, " (")
		if path != c.path || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s: path %q and notes %q, want %q and %q", c.resource, path, notes, c.path, c.note)
		}
	}
}

func TestAnUnlistedParameterIsNamed(t *testing.T) {
	for description, want := range map[string]bool{"[a]": true, "[a, !Ref Color]": false} {
		for _, use := range []string{"!Ref Color", "{Ref: Color}", "!Sub 'dark ${Color}'"} {
			_, notes := copied(t, head+"  VideosFunction: {Properties: {Description: "+description+
				", Environment: {Variables: {A: "+use+"}}}}")
			if strings.Contains(notes, "!Ref Color") != want {
				t.Errorf("%s with the description %s: notes %q", use, description, notes)
			}
		}
	}
}

func TestMarkersHoldWithTheLineEndsOfWindows(t *testing.T) {
	source := head + "  # [versions: a\n  Gone: a\n  # versions] \n  Kept: a\n"
	template, _ := copied(t, "\ufeff"+strings.ReplaceAll(source, "\n", "\r\n"))
	if !get(template, "Resources", "Gone").IsZero() || get(template, "Resources", "Kept").IsZero() {
		t.Error("the copy lacks the wrong lines")
	}
}

func TestTheRuleNeedsItsParameters(t *testing.T) {
	for parameters, want := range map[string]bool{
		"{ProvisionedConcurrency: {}, GradualDeployment: {}}": true,
		"{Color: {}}": false,
	} {
		template, _ := copied(t, "Rules: {}\nParameters: "+parameters)
		if got := !get(template, "Rules", "NeedsVersions").IsZero(); got != want {
			t.Errorf("%s: has the rule: %t, want %t", parameters, got, want)
		}
	}
}

func TestACopyOfOurFunctionGetsTheVersion(t *testing.T) {
	b := build{root: t.TempDir(), folder: "dist/videos", version: "17"}
	for value, want := range map[string]string{"!Ref NoCodeSha256": `"17"`, "own": "own"} {
		text, _, err := b.copyTemplate([]byte(head + "  Mine: {Properties: {AutoPublishCodeSha256: " + value + "}}"))
		if err != nil || !strings.Contains(string(text), "AutoPublishCodeSha256: "+want) {
			t.Errorf("%s: error %v, want %s in:\n%s", value, err, want, text)
		}
	}
}
