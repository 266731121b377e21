package kubernetes

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"schism/internal/wait"
)

const rbac = "rbac.authorization.k8s.io"

// grant is the role of a run in a namespace of others. It allows commands in their pods, so it is
// bound only when the pod of the run can take it back without the user's machine.
type grant struct {
	api       *API
	namespace string // "": the run needs no such role
	role      string
}

// revokeTime is how long a pod that is being deleted tries to delete its role.
const revokeTime = 10 * time.Second

// await returns when the role is bound.
func (g grant) await(ctx context.Context) error {
	return g.insist(ctx, startTime, "got no rights", "GET", podsPath(g.namespace)+"?limit=1")
}

// revoke deletes the role. The cluster then removes what the role owns, such as its binding.
func (g grant) revoke(ctx context.Context, limit time.Duration) error {
	path := "/apis/" + rbac + "/v1/namespaces/" + g.namespace + "/roles/" + g.role
	return g.insist(ctx, limit, "still has its role", "DELETE", path)
}

// insist repeats a request until it succeeds, or finds nothing.
func (g grant) insist(ctx context.Context, limit time.Duration, failure, method, path string) error {
	if g.namespace == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for pause := podPoll; ; pause = min(2*pause, 5*time.Second) {
		err := g.api.call(ctx, method, path, nil, nil)
		if err == nil || isRefusal(err, http.StatusNotFound) {
			return nil
		}
		if !wait.For(ctx, pause) {
			return fmt.Errorf("the run %s in the namespace %s: %w", failure, g.namespace, err)
		}
	}
}
