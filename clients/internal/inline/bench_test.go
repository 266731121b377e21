package inline

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"schism/clients/raftkv"
	"schism/history"
	"schism/workload"
)

// BenchmarkClient compares requests in a scenario with the driver of the bundled store. The server
// does no work, so the clients differ as much as they can.
func BenchmarkClient(b *testing.B) {
	address := serveHTTP(b, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"ok":true,"value":7,"applied":12}`)
	})
	described := dial(b, `
read: {http: "POST /v1/op?key={{.Key}}", body: '{"op":"get","key":{{.Key}}}', value: .value, absent: .value == null}
write: {http: "POST /v1/op?key={{.Key}}", body: '{"op":"put","key":{{.Key}},"value":{{.Value}}}', ok: .ok == true}
fail: 421`, address)
	driver := raftkv.New().Dial(first(address))
	defer driver.Close()
	for name, c := range map[string]workload.Client{"scenario": described, "driver": driver} {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
				if a := c.Do(ctx, []workload.Op{read, write}[i%2]); a.Kind != history.OK {
					b.Fatal(a.Error)
				}
				cancel()
			}
		})
	}
}
