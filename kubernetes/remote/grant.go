package remote

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"schism/cluster/netagent"
	"schism/kubernetes"
)

// free returns an error if another run is at work in a namespace of others. Each such run has a
// role there. It removes the role of a run whose pod had no time to do that.
func (k kubectl) free(ctx context.Context, namespace string) error {
	roles, err := k.run(ctx, nil, "get", "roles", "--namespace", namespace, "--selector", kubernetes.LabelRun, "--output",
		"jsonpath={.items[*].metadata.name}")
	if err != nil {
		return err
	}
	for _, role := range strings.Fields(roles) {
		other := strings.TrimPrefix(role, namespaceOf(""))
		switch state, err := k.state(ctx, other); {
		case err != nil:
		case state == goesOn:
			return fmt.Errorf("run %s is at work in the namespace %s; wait for its end", other, namespace)
		case state == dead:
			if _, err := k.run(ctx, nil, "delete", "role", role, "--namespace", namespace, "--ignore-not-found"); err != nil {
				return err
			}
		}
	}
	return nil
}

// grant is what a run adds to the namespace of its nodes. In a namespace of others, the run's role
// owns all of it, so it ends when the run's pod deletes the role.
type grant struct {
	kubectl
	run       string
	namespace string
	role      string // its uid; "": the namespace is the run's own
	progress  io.Writer
}

func (r Run) newGrant(ctx context.Context, k kubectl) (g grant, err error) {
	g = grant{kubectl: k, run: r.ID, namespace: namespaceOf(r.ID), progress: r.Progress}
	if r.Place.Namespace != "" {
		g.namespace = r.Place.Namespace
		g.role, err = k.run(ctx, nil, "get", "roles", "--namespace", g.namespace, "--selector",
			kubernetes.LabelRun+"="+r.ID, "--output", "jsonpath={.items[0].metadata.uid}")
	}
	return g, err
}

func (g grant) metadata(name string) object {
	o := object{"name": name, "namespace": g.namespace, "labels": object{kubernetes.LabelRun: g.run}}
	if g.role != "" {
		o["ownerReferences"] = []object{{"apiVersion": rbac + "/v1", "kind": "Role", "name": namespaceOf(g.run),
			"uid": g.role}}
	}
	return o
}

// bind gives the role to the run's pod, which then begins.
func (g grant) bind(ctx context.Context) error {
	if g.role == "" {
		return nil
	}
	own := namespaceOf(g.run)
	_, err := g.add(ctx, object{"apiVersion": rbac + "/v1", "kind": "RoleBinding", "metadata": g.metadata(own),
		"subjects": []object{{"kind": "ServiceAccount", "name": kubernetes.RunPod, "namespace": own}},
		"roleRef":  object{"apiGroup": rbac, "kind": "Role", "name": own}})
	return err
}

// policy is what schism reads of a NetworkPolicy.
type policy struct {
	Spec struct {
		PodSelector json.RawMessage
		PolicyTypes []string
	}
}

// allowProbes lets the probes pass the network policies of the namespace. If it cannot, the run
// finds out whether they pass, and only faults of the network need them.
func (g grant) allowProbes(ctx context.Context) {
	var found struct{ Items []policy }
	if g.get(ctx, &found, "networkpolicies", "--namespace", g.namespace, "--selector", "!"+kubernetes.LabelRun) != nil ||
		len(found.Items) == 0 {
		return
	}
	did := fmt.Sprintf("the run allows UDP port %d between its pods, for probes", netagent.ProbePort)
	if _, err := g.add(ctx, object{"apiVersion": "v1", "kind": "List", "items": g.beside(found.Items)}); err != nil {
		did = fmt.Sprintf("the run cannot allow its probes (%v)", err)
	}
	fmt.Fprintf(g.progress, "the namespace %s has network policies: %s; your policies must allow the clients, whose "+
		"pod has the label %s\n", g.namespace, did, kubernetes.LabelRun)
}

// beside returns a policy for each existing one. A policy isolates the pods that it selects, in its
// directions. So each new one has the selector and the directions of an existing one, and only adds
// to what is allowed.
func (g grant) beside(existing []policy) (all []object) {
	for i, p := range existing {
		spec := object{"podSelector": p.Spec.PodSelector, "policyTypes": p.Spec.PolicyTypes}
		for _, direction := range p.Spec.PolicyTypes {
			peers := map[string]string{"Ingress": "from", "Egress": "to"}[direction]
			spec[strings.ToLower(direction)] = []object{{peers: []object{{"podSelector": object{}}},
				"ports": []object{{"protocol": "UDP", "port": netagent.ProbePort}}}}
		}
		all = append(all, object{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "spec": spec,
			"metadata": g.metadata(fmt.Sprintf("%s-%d", namespaceOf(g.run), i+1))})
	}
	return all
}
