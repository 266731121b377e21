package txn

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Pasts have the same transactions as plain vector clocks, also if their trees have several levels.
func TestCausalConsistency_News(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, clients := range []int{3, 40, 300} {
		p, all, clocks := newPasts(clients), []past{0}, [][]int32{make([]int32, clients)}
		last := make([]int, clients) // the past of each client
		for range 500 {
			client, seen := r.IntN(clients), r.IntN(len(all))
			clock := slices.Clone(clocks[last[client]])
			for c, n := range clocks[seen] {
				clock[c] = max(clock[c], n)
			}
			clock[client]++
			all = append(all, p.with(all[last[client]], position{int32(client), clock[client]}, all[seen]))
			clocks, last[client] = append(clocks, clock), len(clocks)
			p.freeze()
		}
		var some []position // every other transaction of each client
		for client, at := range last {
			for nth := clocks[at][client] % 2; nth <= clocks[at][client]; nth += 2 {
				some = append(some, position{int32(client), nth})
			}
		}
		for i, clock := range clocks {
			a, b := r.IntN(len(all)), r.IntN(len(all))
			var got, want []position
			for _, at := range slices.Backward(some) {
				seen, known := clock[at.client], max(clocks[a][at.client], clocks[b][at.client])
				if at.nth <= seen && at.nth+2 > seen && at.nth > known {
					want = append(want, at)
				}
			}
			s := news{p, []past{all[a], all[b]}, func(at position) { got = append(got, at) }}
			if s.search(int32(all[i]), 0, p.top, some); !slices.Equal(got, want) {
				t.Fatalf("%d clients: past %d has the news %v, want %v", clients, i, got, want)
			}
		}
	}
}
