package kubernetes

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/internal/wait"
)

// API is an API server, and the way in which this process proves who it is.
type API struct {
	Server string // https://10.0.0.1:443
	CA     []byte // certificates in PEM
	// Token is asked before each request, because a cluster replaces the tokens of its pods.
	Token func() (string, error)
}

// accountFolder has what the cluster gives to each pod with a service account.
const accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"

// errOutside means that this process is in no pod.
var errOutside = errors.New("this process is not in a Kubernetes cluster")

// Inside reports whether this process is in the pod of a run. In any other pod, schism reaches a
// cluster as it does from everywhere.
func Inside() bool { return os.Getenv(envImage) != "" }

// ownAPI returns the API server of the cluster in which this process runs, and its namespace.
func ownAPI() (api *API, namespace string, err error) {
	host, port := os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")
	name, err := os.ReadFile(filepath.Join(accountFolder, "namespace"))
	if err != nil || host == "" {
		return nil, "", errOutside
	}
	ca, err := os.ReadFile(filepath.Join(accountFolder, "ca.crt"))
	return &API{Server: "https://" + net.JoinHostPort(host, port), CA: ca, Token: func() (string, error) {
		token, err := os.ReadFile(filepath.Join(accountFolder, "token"))
		return strings.TrimSpace(string(token)), err
	}}, string(name), err
}

// client returns a client that trusts only this server, and the header with the token.
func (a *API) client() (*http.Client, http.Header, error) {
	token, err := a.Token()
	if err != nil {
		return nil, nil, fmt.Errorf("cannot read the token for the API server: %w", err)
	}
	trusted := x509.NewCertPool()
	if !trusted.AppendCertsFromPEM(a.CA) {
		return nil, nil, errors.New("the cluster gives no certificate of its API server")
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted}, DisableKeepAlives: true}
	return &http.Client{Transport: patient{transport}}, http.Header{"Authorization": {"Bearer " + token}}, nil
}

// patient repeats a request that a busy API server has turned away with the status 429. Such a
// request had no effect.
type patient struct{ http.RoundTripper }

const mostRetries = 10

func (p patient) RoundTrip(request *http.Request) (*http.Response, error) {
	for retries := 0; ; retries++ {
		answer, err := p.RoundTripper.RoundTrip(request)
		if err != nil || answer.StatusCode != http.StatusTooManyRequests || retries == mostRetries {
			return answer, err
		}
		seconds, err := strconv.Atoi(answer.Header.Get("Retry-After"))
		if err != nil {
			seconds = 1
		}
		pause := time.Duration(seconds) * time.Second
		if limit, has := request.Context().Deadline(); has && time.Until(limit) < pause {
			return answer, nil
		}
		answer.Body.Close()
		if !wait.For(request.Context(), pause) {
			return nil, request.Context().Err()
		}
		if request = request.Clone(request.Context()); request.GetBody != nil {
			if request.Body, err = request.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

// refusal is an answer of the API server that says no.
type refusal struct {
	code int
	text string
}

func (r refusal) Error() string { return "the API server refuses: " + r.text }

// isRefusal reports whether err is an answer with one of these HTTP statuses.
func isRefusal(err error, codes ...int) bool {
	var r refusal
	return errors.As(err, &r) && slices.Contains(codes, r.code)
}

// answerTime limits one request. A busy API server has taken several seconds.
const answerTime = 30 * time.Second

// call sends in, unless it is nil, and decodes the answer into out, unless that is nil.
func (a *API) call(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	body, err := a.open(ctx, method, path, in)
	if err != nil {
		return err
	}
	defer body.Close()
	if out == nil {
		_, err = io.Copy(io.Discard, body)
		return err
	}
	return json.NewDecoder(body).Decode(out)
}

// open returns the answer as it comes.
func (a *API) open(ctx context.Context, method, path string, in any) (io.ReadCloser, error) {
	client, header, err := a.client()
	if err != nil {
		return nil, err
	}
	var sent io.Reader
	if in != nil {
		text, err := json.Marshal(in)
		if err != nil {
			return nil, err
		}
		sent = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, method, a.Server+path, sent)
	if err != nil {
		return nil, err
	}
	request.Header = header
	request.Header.Set("Content-Type", "application/json")
	answer, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("the API server does not answer: %w", err)
	}
	if answer.StatusCode/100 == 2 {
		return answer.Body, nil
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<16))
	var status struct{ Message string }
	if json.Unmarshal(text, &status) != nil || status.Message == "" {
		status.Message = answer.Status + " " + strings.TrimSpace(string(text))
	}
	return nil, refusal{answer.StatusCode, status.Message}
}
