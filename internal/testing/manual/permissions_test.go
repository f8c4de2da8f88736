package manual_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the IAM policy into docs/reference/aws.md")

// grant is an operation that a program may do on a resource. The name "*" stands for all of the kind.
type grant struct{ program, kind, name, operation string }

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(root + "/" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var (
	tableRow  = regexp.MustCompile(`(?m)^\| (.*?) ?\| (.*?) \| (.*?) \|$`)
	operation = regexp.MustCompile(`\b(Alter|AlterConfigs|Create|Delete|Describe|DescribeConfigs|Read|Write)\b`)
	inCode    = regexp.MustCompile("`([^`]+)`")
)

// permissionTables returns the text of the two tables in permissions.md. The second is for viewers.
func permissionTables(t *testing.T) (plain, viewers string) {
	_, section, _ := strings.Cut(readText(t, "docs/reference/permissions.md"), "\n## Permissions\n")
	section, _, _ = strings.Cut(section, "\n## ")
	plain, viewers, _ = strings.Cut(section, "\nWith [viewers]")
	return plain, viewers
}

// grantsOf parses tables of permissions. It leaves out the rows whose resource begins with one of the given texts.
func grantsOf(tables string, without ...string) map[grant]bool {
	_, nine, _ := strings.Cut(tables, `"the nine topics" are`)
	nine, _, _ = strings.Cut(nine, "\n")
	_, both, _ := strings.Cut(tables, "| groups ")
	both, _, _ = strings.Cut(both, "|")
	spelledOut := strings.NewReplacer("the nine topics", nine, "both groups", "groups "+both)
	grants, program := make(map[grant]bool), ""
	for _, row := range tableRow.FindAllStringSubmatch(tables, -1) {
		if row[1] != "" {
			program = strings.ToLower(strings.Trim(row[1], "`"))
		}
		if slices.ContainsFunc(without, func(text string) bool { return strings.HasPrefix(row[2], text) }) {
			continue
		}
		resource := spelledOut.Replace(row[2])
		operations, _, _ := strings.Cut(row[3], "; with `MODE=dev`")
		for _, name := range namesIn(resource) {
			for _, op := range operation.FindAllString(operations, -1) {
				grants[grant{program, kindOf(resource), name, op}] = true
			}
		}
	}
	return grants
}

func kindOf(resource string) string {
	switch {
	case strings.HasSuffix(resource, ": the cluster"):
		return "cluster"
	case strings.Contains(resource, "transactional id"):
		return "transactionalId"
	case strings.Contains(resource, "group"):
		return "group"
	}
	return "topic"
}

// namesIn returns the names in a cell, or else "*". A suffix such as `_5` or `-resize` continues an earlier name.
func namesIn(cell string) (names []string) {
	for _, code := range inCode.FindAllStringSubmatch(cell, -1) {
		switch name := code[1]; {
		case patternOf(name) != "":
			names = append(names, name)
		case name[0] == '_':
			last := names[len(names)-1]
			names = append(names, last[:strings.LastIndex(last, "_")]+name)
		case name[0] == '-' && name[1] != '-':
			base, _, _ := strings.Cut(names[len(names)-1], "-")
			names = append(names, base+name)
		}
	}
	if names == nil {
		return []string{"*"}
	}
	return names
}

// patternOf returns the pattern by which the IAM policy covers one of our names, or "" for any other text.
func patternOf(name string) string {
	for _, prefix := range []string{"video_", "viewer_", "distirbuted-video-clicks-counter"} {
		if strings.HasPrefix(name, prefix) {
			return prefix + "*"
		}
	}
	return ""
}

var strimzi = regexp.MustCompile(
	`(?:metadata: \{|kind: KafkaUser, )name: (\w+)|resource: \{type: (\w+)(?:, name: "?([^,}"]+))?.*operations: \[(.*?)\]`)

// strimziGrants parses KafkaUsers, and patches of them.
func strimziGrants(manifests string) map[grant]bool {
	grants, user := make(map[grant]bool), ""
	for _, m := range strimzi.FindAllStringSubmatch(manifests, -1) {
		if m[1] != "" {
			user = m[1]
		}
		if m[3] == "" {
			m[3] = "*"
		}
		for _, op := range operation.FindAllString(m[4], -1) {
			grants[grant{user, m[2], m[3], op}] = true
		}
	}
	return grants
}

func TestKafkaUsersHaveThePermissionsOfTheTable(t *testing.T) {
	plain, viewers := permissionTables(t)
	users := readText(t, "deploy/kubernetes/kafka/users.yaml")
	patches := readText(t, "deploy/kubernetes/viewers/kustomization.yaml")
	for tables, manifests := range map[string]string{plain: users, plain + viewers: users + patches} {
		want, got := grantsOf(tables), strimziGrants(manifests)
		for g := range want {
			if !got[g] && g.program != "counter-sql" { // the manifests have no pod for it
				t.Errorf("the manifests lack %v", g)
			}
		}
		for g := range got {
			if !want[g] {
				t.Errorf("the table lacks %v", g)
			}
		}
	}
}

// iamActions has the action that AWS calls equivalent to an operation on a kind of resource.
var iamActions = map[string]string{
	"topic Alter": "AlterTopic", "topic AlterConfigs": "AlterTopicDynamicConfiguration", "topic Create": "CreateTopic",
	"topic Delete": "DeleteTopic", "topic Describe": "DescribeTopic", "topic Read": "ReadData", "topic Write": "WriteData",
	"topic DescribeConfigs": "DescribeTopicDynamicConfiguration",
	"group Describe":        "DescribeGroup", "group Read": "AlterGroup",
	"transactionalId Describe": "DescribeTransactionalId", "transactionalId Write": "AlterTransactionalId",
}

// iamResources returns the resources of a grant. What can destroy records is granted only by a topic's whole name.
func iamResources(g grant) (arns []string) {
	names := []string{patternOf(g.name)}
	if g.name == "*" {
		names = []string{"video_*", "viewer_*"}
	} else if g.operation == "Delete" || g.operation == "AlterConfigs" {
		names = []string{g.name}
	}
	for _, name := range names {
		arns = append(arns, strings.Replace(g.kind, "Id", "-id", 1)+"/NAME/ID/"+name)
	}
	return arns
}

// iamPolicy returns a policy in which actions with the same resources share a statement.
func iamPolicy(grants map[grant]bool) string {
	cluster := []string{"cluster/NAME/ID"}
	resources := map[string][]string{"Connect": cluster, "DescribeCluster": cluster, "WriteDataIdempotently": cluster}
	for g := range grants {
		if g.program != "counter-sql" {
			action := iamActions[g.kind+" "+g.operation]
			resources[action] = append(resources[action], iamResources(g)...)
		}
	}
	list := func(prefix string, items []string) string {
		return `["` + prefix + strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), "\",\n      \""+prefix) + `"]`
	}
	actions := make(map[string][]string) // by the list of resources
	for action, arns := range resources {
		key := list("arn:aws:kafka:REGION:ACCOUNT:", arns)
		actions[key] = append(actions[key], action)
	}
	var statements []string
	for _, arns := range slices.Sorted(maps.Keys(actions)) {
		statements = append(statements, fmt.Sprintf("{\n    \"Effect\": \"Allow\",\n    \"Action\": %s,\n    \"Resource\": %s\n  }",
			list("kafka-cluster:", actions[arns]), arns))
	}
	return "{\n  \"Version\": \"2012-10-17\",\n  \"Statement\": [" + strings.Join(statements, ", ") + "]\n}\n"
}

func TestIAMPolicyFollowsTheTable(t *testing.T) {
	const path = "docs/reference/aws.md"
	plain, viewers := permissionTables(t)
	want := iamPolicy(grantsOf(plain+viewers, "for `resize` also", "for `transactions --finish`"))
	head, rest, _ := strings.Cut(readText(t, path), "```json\n")
	got, tail, _ := strings.Cut(rest, "```")
	if *rewrite {
		if err := os.WriteFile(root+"/"+path, []byte(head+"```json\n"+want+"```"+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("%s is out of date: run go test ./internal/testing/manual -run IAMPolicy -rewrite", path)
	}
}
