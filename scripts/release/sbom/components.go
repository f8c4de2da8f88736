package main

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// component is a part of a program, as CycloneDX describes it.
type component struct {
	Ref      string    `json:"bom-ref"`
	Type     string    `json:"type"`
	Name     string    `json:"name"`
	Version  string    `json:"version"`
	URL      string    `json:"purl,omitempty"` // scanners use it to look up vulnerabilities
	Hashes   []hash    `json:"hashes,omitempty"`
	Licenses []license `json:"licenses,omitempty"`
}

type hash struct {
	Algorithm string `json:"alg"`
	Content   string `json:"content"`
}

type license struct {
	Expression string `json:"expression"`
}

// hashes converts a checksum to hexadecimal. The checksum must consist of the given prefix and a
// base64 value; otherwise hashes returns nil.
func hashes(algorithm, prefix, checksum string) []hash {
	encoded, found := strings.CutPrefix(checksum, prefix)
	sum, err := base64.StdEncoding.DecodeString(encoded)
	if !found || err != nil {
		return nil
	}
	return []hash{{algorithm, hex.EncodeToString(sum)}}
}

// goModules returns the standard library and the modules that the linker has recorded in a program.
func goModules(program string) ([]component, error) {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return nil, err
	}
	module := func(name, version, sum string) component {
		return component{
			Name: name, Version: version, Hashes: hashes("SHA-256", "h1:", sum),
			URL: "pkg:golang/" + name + "@" + url.QueryEscape(version),
		}
	}
	all := []component{module("stdlib", strings.TrimPrefix(info.GoVersion, "go"), "")}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		all = append(all, module(m.Path, m.Version, m.Sum))
	}
	return all, nil
}

// debianFile returns the source package of a .deb file, and its distribution.
func debianFile(file string) ([]component, error) { return debianSource("dpkg-deb", file) }

// debianSource asks dpkg-deb or dpkg-query for the source package of pkg. The bill of materials lists
// source packages, because Debian tracks vulnerabilities by source package.
func debianSource(tool, pkg string) ([]component, error) {
	const format = "--showformat=${source:Package} ${source:Version}"
	cmd := exec.CommandContext(context.Background(), tool, "--show", format, pkg)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", tool, err)
	}
	system, err := operatingSystem()
	if err != nil {
		return nil, err
	}
	name, version, _ := strings.Cut(string(out), " ")
	purl := fmt.Sprintf("pkg:deb/%s/%s@%s?arch=source&distro=%s",
		system.Name, name, url.QueryEscape(version), system.Ref)
	return []component{system, {Name: name, Version: version, URL: purl}}, nil
}

// osRelease is the file that names this machine's distribution. Tests replace it.
var osRelease = "/etc/os-release"

// operatingSystem returns this machine's distribution, from which the Debian packages come. Vulnerabilities
// are tracked for each release of a distribution, so scanners skip a package whose release they do not know.
func operatingSystem() (component, error) {
	text, err := os.ReadFile(osRelease)
	if err != nil {
		return component{}, err
	}
	fields := make(map[string]string)
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		fields[key] = strings.Trim(value, `"'`)
	}
	// Debian testing has no number.
	name, version := fields["ID"], cmp.Or(fields["VERSION_ID"], fields["VERSION_CODENAME"])
	if name == "" || version == "" {
		return component{}, fmt.Errorf("%s does not name a distribution and its release", osRelease)
	}
	return component{Ref: name + "-" + version, Type: "operating-system", Name: name, Version: version}, nil
}

// npmPackages returns the packages that dist/licences.txt lists, with their versions from package-lock.json.
func npmPackages(folder string) ([]component, error) {
	licenses, err := os.ReadFile(filepath.Join(folder, "dist", "licences.txt"))
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(folder, "package-lock.json"))
	if err != nil {
		return nil, err
	}
	var lock struct {
		Packages map[string]struct{ Version, License, Integrity string }
	}
	if err := json.Unmarshal(text, &lock); err != nil {
		return nil, fmt.Errorf("package-lock.json: %w", err)
	}
	shipped := strings.Split(string(licenses), "\n")
	var all []component
	for path, p := range lock.Packages {
		parents := strings.Split(path, "node_modules/")
		name := parents[len(parents)-1]
		if name == "" || !slices.Contains(shipped, name) {
			continue
		}
		c := component{
			Name: name, Version: p.Version, Hashes: hashes("SHA-512", "sha512-", p.Integrity),
			URL: "pkg:npm/" + strings.Replace(name, "@", "%40", 1) + "@" + url.QueryEscape(p.Version),
		}
		if p.License != "" {
			c.Licenses = []license{{p.License}}
		}
		all = append(all, c)
	}
	return all, nil
}
