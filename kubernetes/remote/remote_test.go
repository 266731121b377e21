package remote

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/kubernetes"
)

// mockKubectl puts a kubectl on the PATH, for a cluster with the pods db-0 and db-1. cases are more
// branches of its switch. calls returns its arguments and its input so far.
func mockKubectl(t *testing.T, cases string) (calls func() string) {
	dir := t.TempDir()
	script := `#!/bin/sh
echo "$* $(cat)" >>"$0.log"
case "$*" in
` + cases + `
*get-contexts*) echo test ;;
*"{.items[0].metadata.uid}"*) printf role-uid ;;
*"get nodes"* | *"get networkpolicies"*) echo '{}' ;;
*".image}"*) printf shop/db ;;
*exec*"--container run"*uname*) echo x86_64 ;;
*exec*"--container run"*) ;;
*exec*) echo 'this is the side-car' >&2; exit 1 ;;
esac`
	if err := os.WriteFile(filepath.Join(dir, "kubectl"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return func() string {
		log, _ := os.ReadFile(filepath.Join(dir, "kubectl.log"))
		return string(log)
	}
}

func sendToShop(t *testing.T, secrets ...string) error {
	return Run{ID: "r", Progress: io.Discard,
		Place: kubernetes.Place{Namespace: "shop", Pods: []string{"db-0", "db-1"}, PullSecrets: secrets},
		Programs: func(_ context.Context, architecture string) ([]Program, error) {
			from := filepath.Join(t.TempDir(), "schism")
			return []Program{{from, kubernetes.Program}}, os.WriteFile(from, []byte("for "+architecture), 0o600)
		}}.send(t.Context(), kubectl{"test"})
}

// inOrder checks that the first occurrences of some texts follow each other.
func inOrder(t *testing.T, calls string, texts ...string) {
	t.Helper()
	last := 0
	for _, text := range texts {
		at := strings.Index(calls, text)
		if at < last {
			t.Fatalf("%s is missing, or too early, in\n%s", text, calls)
		}
		last = at
	}
}

// If this machine dies before schism runs in the pod, no one could take the role back.
func TestSend_BindsLast(t *testing.T) {
	calls := mockKubectl(t, "")
	if err := sendToShop(t); err != nil {
		t.Fatal(err)
	}
	inOrder(t, calls(), `{"apiGroups":["`+rbac+`"],"resourceNames":["schism-r"],"resources":["roles"],"verbs":["delete"]}`,
		"/schism/schism for amd64", `"uid":"role-uid"`, `"kind":"Role","name":"schism-r"},"subjects"`)
}

func TestSend_Architectures(t *testing.T) {
	calls := mockKubectl(t, `*"get nodes"*) echo '{"items": [
		{"metadata": {"name": "a", "labels": {"kubernetes.io/arch": "arm64"}}},
		{"metadata": {"name": "b", "labels": {"kubernetes.io/arch": "amd64"}}},
		{"metadata": {"name": "unused", "labels": {"kubernetes.io/arch": "s390x"}}}]}' ;;
		*db-0*nodeName*) printf a ;;
		*db-1*nodeName*) printf b ;;`)
	if err := sendToShop(t); err != nil {
		t.Fatal(err)
	}
	inOrder(t, calls(), `"values":["arm64"]`, `"Architectures":["arm64","amd64"]`, "/schism/schism-arm64 for arm64",
		"/schism/schism for amd64")
}

func TestSend_PullSecrets(t *testing.T) {
	calls := mockKubectl(t, `*secret/registry*) echo '{"type": "kubernetes.io/dockerconfigjson", "data": {"a": "b"}}' ;;
		*secret/password*) echo '{"type": "Opaque"}' ;;`)
	if err := sendToShop(t, "shop/registry"); err != nil {
		t.Fatal(err)
	}
	inOrder(t, calls(), `"data":{"a":"b"},"kind":"Secret","metadata":{"name":"registry","namespace":"schism-r"}`,
		`"imagePullSecrets":[{"name":"registry"}]`)
	if err := sendToShop(t, "shop/password"); err == nil || !strings.Contains(err.Error(), "not a pull secret") {
		t.Errorf("another kind of secret: %v", err)
	}
}

func TestSend_PrivateImage(t *testing.T) {
	mockKubectl(t, `*" wait "*) exit 1 ;;
		*"pod/run --output json") echo '{"metadata": {"labels": {"schism/role": "run"}}, "status": {"containerStatuses":
		[{"name": "run", "state": {"waiting": {"reason": "ErrImagePull", "message": "401 Unauthorized"}}}]}}' ;;`)
	if err := sendToShop(t); err == nil || !strings.Contains(err.Error(), "cluster.kubernetes.pull-secrets") {
		t.Error(err)
	}
}

// A policy in another direction, or for other pods, would isolate them.
func TestSend_NetworkPolicies(t *testing.T) {
	calls := mockKubectl(t, `*"get networkpolicies"*) echo '{"items": [
		{"spec": {"podSelector": {"matchLabels": {"app": "db"}}, "policyTypes": ["Ingress"]}},
		{"spec": {"podSelector": {}, "policyTypes": ["Egress"]}}]}' ;;`)
	if err := sendToShop(t); err != nil {
		t.Fatal(err)
	}
	const ports, peers = `"ports":[{"port":61793,"protocol":"UDP"}]`, `[{"podSelector":{}}]`
	inOrder(t, calls(), `"uid":"role-uid"}]},"spec":{"ingress":[{"from":`+peers+`,`+ports+
		`}],"podSelector":{"matchLabels":{"app":"db"}},"policyTypes":["Ingress"]}`,
		`"spec":{"egress":[{`+ports+`,"to":`+peers+`}],"podSelector":{},"policyTypes":["Egress"]}`)
}

func TestClean(t *testing.T) {
	mockKubectl(t, `*"get namespaces"*) echo '{"items": [{"metadata": {"labels": {"schism/run": "a"}}},
		{"metadata": {"labels": {"schism/run": "b"}}}]}' ;;
		*"delete namespace schism-a"*) [ "$KUBERC" = off ] ;;
		*"delete namespace schism-b"*) exit 1 ;;`)
	t.Setenv("KUBERC", "interactive.yaml")
	if removed, err := Clean(t.Context(), "test", "", io.Discard); removed != 1 || err == nil {
		t.Errorf("removed %d runs: %v", removed, err)
	}
}

func TestSelect_Empty(t *testing.T) {
	mockKubectl(t, `*"get pods"*) echo db-0 web-0 ;;`)
	if names, err := Select("test", "shop", " "); err == nil {
		t.Errorf("it selects %v", names)
	}
}
