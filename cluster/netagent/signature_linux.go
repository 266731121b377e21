package netagent

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// A standby often reaches its primary through a Service. The answers then come from the address of
// the Service, so a rule for the address of the primary misses them. Probes would still find the
// link cut, because they go directly.
//
// So each node signs the TCP segments that it sends to the others: it writes its number into the
// urgent pointer. Receivers ignore that field unless the flag URG is set, and a translation of
// addresses keeps it.

// The offset of the urgent pointer in a TCP header, and the flag URG.
const (
	tcpUrgent  = 18
	flagUrgent = 0x20
)

// sign is called once, before the first fault. All agents get the same list.
func (f *nfTables) sign(nodes []netip.Addr) error {
	f.signers = nodes
	signing := f.conn.AddChain(&nftables.Chain{Name: "signing", Table: f.table})
	output := f.conn.AddChain(&nftables.Chain{Name: "output", Table: f.table, Type: nftables.ChainTypeFilter,
		Hooknum: nftables.ChainHookOutput, Priority: nftables.ChainPriorityFilter})
	for i, node := range nodes {
		f.conn.AddRule(&nftables.Rule{Table: f.table, Chain: output, Exprs: slices.Concat(goesTo(node), notUrgent(),
			[]expr.Any{&expr.Verdict{Kind: expr.VerdictGoto, Chain: signing.Name}})})
		f.conn.AddRule(&nftables.Rule{Table: f.table, Chain: signing, Exprs: append(comesFrom(node, expr.CmpOpEq),
			&expr.Immediate{Register: 1, Data: signature(i)},
			&expr.Payload{OperationType: expr.PayloadWrite, SourceRegister: 1, Base: expr.PayloadBaseTransportHeader,
				Offset: tcpUrgent, Len: 2, CsumType: expr.CsumTypeInet, CsumOffset: tcpChecksum})})
	}
	if err := f.conn.Flush(); err != nil {
		return fmt.Errorf("the kernel of this machine cannot mark packets that pass a Service: %w", err)
	}
	return nil
}

// signature is never 0, which all other segments have.
func signature(index int) []byte { return binary.BigEndian.AppendUint16(nil, uint16(index+1)) }

// sentBy returns the ways to match the packets of a node. No packet matches two of them.
func (f *nfTables) sentBy(source netip.Addr) [][]expr.Any {
	ways := [][]expr.Any{comesFrom(source, expr.CmpOpEq)}
	if i := slices.Index(f.signers, source); i >= 0 {
		ways = append(ways, slices.Concat(comesFrom(source, expr.CmpOpNeq), notUrgent(), []expr.Any{
			&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: tcpUrgent, Len: 2},
			&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: signature(i)},
		}))
	}
	return ways
}

// notUrgent matches the TCP segments that do not need their urgent pointer.
func notUrgent() []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.IPPROTO_TCP}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: tcpFlags, Len: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{flagUrgent}, Xor: []byte{0}},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{0}},
	}
}
