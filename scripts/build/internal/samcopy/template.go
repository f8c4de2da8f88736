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
	version      string // differs for each build, so that SAM publishes a version; empty for a copy without versions
}

// needsVersions is a CloudFormation rule for a copy without versions. Provisioned concurrency and gradual deployments
// both need versions, so deploying such a copy would silently remove them from a stack that has them. The rule makes
// that deployment fail. It also works if the user passes neither parameter, because sam deploy keeps the deployed value
// of each parameter that the template declares.
const needsVersions = `
Assertions:
  - Assert: !And [!Equals [!Ref ProvisionedConcurrency, "0"], !Equals [!Ref GradualDeployment, "false"]]
    AssertDescription: >-
      ProvisionedConcurrency and GradualDeployment need versions, which this build of dist/videos.yaml lacks.
      To keep them, run "sam build && sam deploy -t .aws-sam/build/template.yaml", or deploy after
      "make build-lambda ARCH=%s VERSIONS=on".
      To give them up, add "ProvisionedConcurrency=0 GradualDeployment=false" to --parameter-overrides.
`

// otherArchitecture completes CloudFormation's error for a value of Architecture that the copy does not allow.
const otherArchitecture = `must be that of the build. ` +
	`To move the stack to it, add "Architecture=%s" to --parameter-overrides. ` +
	`To deploy the other one, first run "make build-lambda ARCH=%s"`

// copyTemplate returns the copy of template.yaml, and notes for the user.
func (b build) copyTemplate(source []byte) (text []byte, notes []string, err error) {
	original, err := parse(source)
	if err != nil {
		return nil, nil, err
	}
	// The parts marked "parameters" make template.yaml publish a version whenever a parameter changes. The copy does
	// not need them, because it publishes at most one version for each build.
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

// cut removes each part of the template that lies between the comments "# [marker" and "# marker]", with those two
// lines. It works on the text, because [parse] drops comments.
func cut(text []byte, marker string) []byte {
	return regexp.MustCompile(`(?ms)^ *# \[`+marker+`.*?# `+marker+`\][^\n]*\n`).ReplaceAll(text, nil)
}

func ourFunction(template *yaml.Node) *yaml.Node {
	return get(template, "Resources", "VideosFunction", "Properties")
}

// stampVersion makes SAM publish a version of the like API, which it does when AutoPublishCodeSha256 changes. A
// function that the user has renamed or copied is recognized by its reference to NoCodeSha256. That parameter is cut
// from the copy, so the reference must go in any case.
func (b build) stampVersion(template *yaml.Node) {
	for name, resource := range members(get(template, "Resources")) {
		properties := get(resource, "Properties")
		if name == "VideosFunction" || refers(get(properties, "AutoPublishCodeSha256"), "NoCodeSha256") {
			set(properties, "AutoPublishCodeSha256", scalar(b.version))
		}
	}
}

// pinArchitecture lets the parameter Architecture take only the build's value. A stack keeps its earlier value, and
// could otherwise get an executable that its CPU cannot run.
func (b build) pinArchitecture(parameter *yaml.Node) {
	other := "arm64"
	if b.architecture == other {
		other = "x86_64"
	}
	set(parameter, "Default", scalar(b.architecture))
	get(parameter, "AllowedValues").Content = []*yaml.Node{scalar(b.architecture)}
	set(parameter, "ConstraintDescription", scalar(fmt.Sprintf(otherArchitecture, b.architecture, other)))
}

// unlistedParameters warns of each parameter that the function uses, but that its Description does not list. With
// template.yaml, requests go to the last published version, and SAM notices a changed parameter only through that list.
// A change of an unlisted parameter alone would be deployed, but never go live.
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
