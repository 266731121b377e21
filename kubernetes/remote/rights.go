package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
)

const rbac = "rbac.authorization.k8s.io"

// right is one thing that a user may do, as the API server names it.
type right struct {
	Verb        string `json:"verb"`
	Group       string `json:"group"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource"`
	Namespace   string `json:"namespace"`
}

// rightsFor returns what a run needs in the cluster, in its own namespace, and in that of pods that
// already run. It includes the rights of the run's pod: users can only pass on what they have.
func rightsFor(own, found string) (all []right) {
	add := func(namespace, group, what string, verbs ...string) {
		resource, part, _ := strings.Cut(what, "/")
		for _, verb := range verbs {
			all = append(all, right{verb, group, resource, part, namespace})
		}
	}
	use := func(namespace string) {
		add(namespace, "", "pods", "get", "list", "watch")
		add(namespace, "", "pods/log", "get")
		add(namespace, "", "pods/exec", "get", "create")
		add(namespace, rbac, "roles", "create")
		add(namespace, rbac, "rolebindings", "create")
	}
	add("", "", "namespaces", "create", "delete")
	add("", rbac, "clusterroles", "create")
	add("", rbac, "clusterrolebindings", "create")
	add(own, "", "serviceaccounts", "create")
	add(own, "", "pods", "create", "delete")
	use(own)
	if found != "" {
		use(found)
		add(found, rbac, "roles", "list")
		add("", rbac, "roles", "delete")
	}
	return all
}

// allowed returns an error that lists all rights that the user lacks. Without this check, a user
// who may create namespaces but not delete them would leave one behind.
func (k kubectl) allowed(ctx context.Context, rights []right) error {
	var questions bytes.Buffer
	for _, r := range rights {
		text, _ := json.Marshal(r) // it has only texts
		fmt.Fprintf(&questions, `{"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview", `+
			`"spec": {"resourceAttributes": %s}}`, text)
	}
	text, err := k.run(ctx, &questions, "create", "--filename", "-", "--validate=false", "--output",
		`jsonpath={.status.allowed}{"\n"}`)
	if err != nil {
		return err
	}
	answers := strings.Fields(text)
	if len(answers) != len(rights) {
		return fmt.Errorf("kubectl answers %d questions about your rights with %q", len(rights), text)
	}
	var missing strings.Builder
	for i, r := range rights {
		if answers[i] != "true" {
			fmt.Fprintf(&missing, "\n  %v", r)
		}
	}
	if missing.Len() > 0 {
		return fmt.Errorf("a run needs rights that you lack in the cluster %s; nothing was created:%s", k.context, &missing)
	}
	return nil
}

func (r right) String() string {
	text := r.Verb + " " + strings.TrimSuffix(r.Resource+"/"+r.Subresource, "/")
	if r.Namespace != "" {
		text += " in the namespace " + r.Namespace
	}
	return text
}
