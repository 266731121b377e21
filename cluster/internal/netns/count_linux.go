package netns

import (
	"encoding/binary"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"

	"schism/cluster/netagent"
)

var counting = &nftables.Chain{Name: "count", Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookPostrouting,
	Priority: nftables.ChainPriorityFilter, Table: &nftables.Table{Family: nftables.TableFamilyIPv4, Name: "count"}}

// startCounting counts the packets that leave the namespace of this thread, except for probes.
func startCounting() error {
	var conn nftables.Conn
	conn.AddRule(&nftables.Rule{Table: conn.AddTable(counting.Table), Chain: conn.AddChain(counting), Exprs: []expr.Any{
		&expr.Meta{Key: expr.MetaKeyOIFNAME, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte("eth0")},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: binary.BigEndian.AppendUint16(nil, netagent.ProbePort)},
		&expr.Counter{},
	}})
	return conn.Flush()
}

// silent reports whether the node has certainly never sent a packet to another one.
func (n *node) silent() (silent bool) {
	_ = n.space.do(func() error { // without a count, nothing is certain
		rules, err := new(nftables.Conn).GetRules(counting.Table, counting)
		for _, rule := range rules {
			for _, e := range rule.Exprs {
				if counter, is := e.(*expr.Counter); is {
					silent = counter.Packets == 0
				}
			}
		}
		return err
	})
	return silent
}
