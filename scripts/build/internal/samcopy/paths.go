package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"
)

// pathProperties has, for the usual types of resource, the property that may name a local file. A relative path in any
// other property is not rewritten. That is not silent: sam deploy then fails, because it does not find the file.
var pathProperties = map[string]string{
	"AWS::Serverless::Function":        "CodeUri",
	"AWS::Lambda::Function":            "Code",
	"AWS::Serverless::LayerVersion":    "ContentUri",
	"AWS::Lambda::LayerVersion":        "Content",
	"AWS::Serverless::Api":             "DefinitionUri",
	"AWS::Serverless::HttpApi":         "DefinitionUri",
	"AWS::Serverless::StateMachine":    "DefinitionUri",
	"AWS::StepFunctions::StateMachine": "DefinitionS3Location",
	"AWS::Serverless::Application":     "Location",
	"AWS::CloudFormation::Stack":       "TemplateURL",
}

const (
	useSAMsTemplate = "run sam build && sam deploy -t .aws-sam/build/template.yaml"
	// builtBySAM marks a path that leads into the output of sam build. scripts/run/sam.sh and
	// scripts/build/sam/videos.mk look for it, to learn whether the copy depends on that output.
	builtBySAM = "# from sam build"
)

// relocate rewrites the local paths of a template, and returns notes for the user. SAM resolves a relative path from
// the template's folder, which for the copy is not the repository's root.
func (b build) relocate(template *yaml.Node) (notes []string) {
	for name, resource := range members(get(template, "Resources")) {
		if note := b.relocateResource(template, name, resource); note != "" {
			notes = append(notes, note)
		}
	}
	remove(get(template, "Globals", "Function"), "CodeUri") // each function that inherited it now has its own
	return notes
}

// relocateResource rewrites the local path of one resource, if it has one, and returns a note for the user or "".
func (b build) relocateResource(template *yaml.Node, name string, resource *yaml.Node) (note string) {
	properties := get(resource, "Properties")
	key := pathProperties[get(resource, "Type").Value]
	if get(properties, "PackageType").Value == "Image" {
		if get(resource, "Metadata", "DockerContext").IsZero() {
			return ""
		}
		return b.cannotDeploy("the image that sam builds for " + name + ": " + useSAMsTemplate)
	}
	if key == "" || !get(properties, "InlineCode").IsZero() {
		return ""
	}

	source := property(template, resource, key)
	if source.IsZero() && key == "CodeUri" {
		source = scalar(".") // SAM's default
	}
	if source.IsZero() {
		return ""
	}
	target := source
	path := filepath.Clean(source.Value)
	why := b.obstacle(template, resource)
	switch {
	case name == "VideosFunction" || key == "CodeUri" && (path == "dist/lambda" || path == "dist/videos"):
		// This is the like API, perhaps renamed or copied by the user. It gets the executable of this build.
		target = b.fromCopy(b.folder)
		remove(get(resource, "Metadata"), "ProjectRootDirectory")
	case source.Tag != "!!str" || strings.Contains(source.Value, "://"):
		// The value is a URL, a place in S3 or an expression, and not a local path.
	case filepath.IsAbs(path):
		if samBuilds(resource, path) {
			note = "warning: " + name + " is deployed without a build, because its path is absolute: make it relative"
		}
	case !b.exists(path) && b.exists(filepath.Join("dist", path)):
		// The user has written the path as seen from dist/videos.yaml, and not from template.yaml.
		target = b.fromCopy(filepath.Join("dist", path))
	case !samBuilds(resource, path):
		target = b.fromCopy(path)
	case why != "":
		// Make the deployment fail, rather than ship the wrong code. SAM reports a missing file by printing its path,
		// so a path that consists of the reason and the remedy shows both to the user.
		target = scalar(fmt.Sprintf("%s (%s)", name, why))
		note = b.cannotDeploy(target.Value)
	default:
		// The source needs a build, so take what sam build has made of it.
		target = b.fromCopy(filepath.Join(b.samFolder, name))
		properties.Style = 0 // block style, since the comment below cannot stand within {…}
		target.LineComment = builtBySAM
		note = name + " is taken from the last sam build: after you add or change it, run sam build, and name no function"
	}
	set(properties, key, target)
	return note
}

// property returns a property of a resource, which a function may inherit from the section Globals.
func property(template, resource *yaml.Node, key string) *yaml.Node {
	own := get(resource, "Properties", key)
	if own.IsZero() && get(resource, "Type").Value == "AWS::Serverless::Function" {
		return get(template, "Globals", "Function", key)
	}
	return own
}

// samBuilds reports whether sam build processes a resource's local path, as by compiling code or installing
// dependencies. If it does not, the path is deployed as it is.
func samBuilds(resource *yaml.Node, path string) bool {
	var skip bool
	if get(resource, "Metadata", "SkipBuild").Decode(&skip) == nil && skip || filepath.Ext(path) == ".zip" {
		return false
	}
	return strings.HasSuffix(get(resource, "Type").Value, "::Function") ||
		!get(resource, "Metadata", "BuildMethod").IsZero() || isStack(resource)
}

func isStack(resource *yaml.Node) bool {
	kind := get(resource, "Type").Value
	return kind == "AWS::Serverless::Application" || kind == "AWS::CloudFormation::Stack"
}

// obstacle returns why the copy cannot deploy what sam builds for a resource, with a remedy, or "" if it can.
func (b build) obstacle(template, resource *yaml.Node) string {
	// sam build compiles for the default of the parameter Architecture, but the copy sets that parameter to the
	// architecture of our executable. If the two differ, a resource that follows the parameter would get code for the
	// wrong CPU.
	compiled := get(template, "Parameters", "Architecture", "Default").Value
	followsParameter := refers(property(template, resource, "Architectures"), "Architecture") ||
		refers(get(resource, "Metadata", "BuildArchitecture"), "Architecture")
	method := get(resource, "Metadata", "BuildMethod").Value
	// Node.js is exempt: npm installs the packages for this machine, whichever architecture the template names.
	byNPM := strings.HasPrefix(property(template, resource, "Runtime").Value, "nodejs")
	switch {
	case isStack(resource):
		return "a nested stack: " + useSAMsTemplate
	// For esbuild, sam build also rewrites the handler and the environment in its own template, which the copy lacks.
	case method == "esbuild":
		return "built with esbuild: " + useSAMsTemplate
	case followsParameter && compiled != b.architecture && !byNPM:
		return fmt.Sprintf("sam builds it for %s: write %s in place of its !Ref Architecture, or %s",
			compiled, b.architecture, useSAMsTemplate)
	}
	return ""
}

func (b build) cannotDeploy(what string) string {
	return "warning: " + b.folder + ".yaml cannot deploy or run " + what
}

func (b build) absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(b.root, path)
}

func (b build) exists(path string) bool {
	_, err := os.Stat(b.absolute(path))
	return err == nil
}

// fromCopy returns a path as the copy must write it: relative to the copy's folder, or absolute if that is impossible.
func (b build) fromCopy(path string) *yaml.Node {
	relative, err := filepath.Rel(filepath.Dir(b.absolute(b.folder)), b.absolute(path))
	if err != nil {
		return scalar(b.absolute(path))
	}
	return scalar(relative)
}
