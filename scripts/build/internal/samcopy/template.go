package main

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"
)

// A build describes what the copy deploys. Relative paths begin at root.
type build struct {
	root         string // the absolute path of the folder with template.yaml
	folder       string // has the function's executable; the copy lies beside it
	samFolder    string // where sam build puts the user's functions and layers
	architecture string
	version      string // tells this build from the last one; empty if the copy publishes no versions
}

// needsVersions refuses to take ready instances or a canary from a stack. It sees them because sam deploy sends the
// deployed value of each parameter that the template declares.
const needsVersions = `
Assertions:
  - Assert: !And [!Equals [!Ref ProvisionedConcurrency, "0"], !Equals [!Ref GradualDeployment, "false"]]
    AssertDescription: >-
      ProvisionedConcurrency and GradualDeployment need versions, which this build of dist/videos.yaml lacks.
      To keep them, run "sam build && sam deploy -t .aws-sam/build/template.yaml", or deploy after
      "make build-lambda ARCH=%s VERSIONS=on".
      To give them up, add "ProvisionedConcurrency=0 GradualDeployment=false" to --parameter-overrides.
`

const otherArchitecture = `must be that of the build. ` +
	`To move the stack to it, add "Architecture=%s" to --parameter-overrides. ` +
	`To deploy the other one, first run "make build-lambda ARCH=%s"`

// copyTemplate returns the copy of template.yaml, and notes for the user.
func (b build) copyTemplate(source []byte) (text []byte, notes []string, err error) {
	original, err := parse(source)
	if err != nil {
		return nil, nil, err
	}
	source = cut(source, "parameters")
	if b.version == "" {
		source = cut(source, "versions")
	}
	template, err := parse(source)
	if err != nil {
		return nil, nil, err
	}

	notes = slices.Concat(unlistedParameters(original), ignoredRights(original), b.relocate(template))
	b.pinArchitecture(get(template, "Parameters", "Architecture"))
	declares := func(parameter string) bool { return !get(template, "Parameters", parameter).IsZero() }
	if b.version != "" {
		b.stampVersion(template)
	} else if declares("ProvisionedConcurrency") && declares("GradualDeployment") {
		rule, err := parse(fmt.Appendf(nil, needsVersions, b.architecture))
		if err != nil {
			return nil, nil, err
		}
		set(get(template, "Rules"), "NeedsVersions", rule)
	}

	out := bytes.NewBufferString("# Each build generates this file from template.yaml, so edit that one.\n")
	encoder := yaml.NewEncoder(out)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(template), encoder.Close()); err != nil {
		return nil, nil, err
	}
	return out.Bytes(), notes, nil
}

func parse(text []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	if len(document.Content) == 0 {
		return nil, errors.New("the template is empty")
	}
	return expand(document.Content[0]), nil
}

// cut removes the lines from each comment "[marker" to the next comment "marker]".
func cut(text []byte, marker string) []byte {
	return regexp.MustCompile(`(?ms)^ *# \[`+marker+`.*?# `+marker+`\][^\n]*\n`).ReplaceAll(text, nil)
}

func ourFunction(template *yaml.Node) *yaml.Node {
	return get(template, "Resources", "VideosFunction", "Properties")
}

// stampVersion makes our function publish a version, also where the user has renamed or copied it.
func (b build) stampVersion(template *yaml.Node) {
	for name, resource := range members(get(template, "Resources")) {
		properties := get(resource, "Properties")
		if name == "VideosFunction" || refers(get(properties, "AutoPublishCodeSha256"), "NoCodeSha256") {
			set(properties, "AutoPublishCodeSha256", scalar(b.version))
		}
	}
}

func (b build) pinArchitecture(parameter *yaml.Node) {
	other := "arm64"
	if b.architecture == other {
		other = "x86_64"
	}
	set(parameter, "Default", scalar(b.architecture))
	get(parameter, "AllowedValues").Content = []*yaml.Node{scalar(b.architecture)}
	set(parameter, "ConstraintDescription", scalar(fmt.Sprintf(otherArchitecture, b.architecture, other)))
}

// unlistedParameters warns of each parameter whose change would not reach the alias that template.yaml deploys.
func unlistedParameters(template *yaml.Node) (notes []string) {
	function := ourFunction(template)
	for name := range members(get(template, "Parameters")) {
		used := refers(get(function, "Environment"), name) || refers(get(function, "Layers"), name)
		if used && !refers(get(function, "Description"), name) {
			notes = append(notes, fmt.Sprintf("warning: add !Ref %s to the Description of VideosFunction, "+
				"or a deployment of template.yaml that changes only this parameter has no effect", name))
		}
	}
	return notes
}
