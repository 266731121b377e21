package cli

import (
	"github.com/spf13/cobra"

	"schism/targetnode"
)

func nodeCommand() *cobra.Command {
	c := targetnode.DefaultConfig()
	var peers, reach string
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run one node of the bundled Raft key-value store",
		Long: `Run one node of the bundled Raft key-value store. "schism run" starts its nodes
itself; use this command to try the store by hand.

A new cluster consists of the nodes in --peers. To add a node later, send a request to
the control port of the leader (POST /v1/membership, see targetnode/control). The response
has a number. Start the new node with --join NUMBER and the same --peers as the others.`,
		Example: "  schism node --name n1 --peers n1=127.0.0.1:7101 --listen-peer 127.0.0.1:7101 \\\n" +
			"    --listen-client 127.0.0.1:7001 --data /tmp/n1",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var err error
			if c.Peers, err = targetnode.ParsePeers(peers); err != nil {
				return err
			}
			if reach != "" {
				if c.Reach, err = targetnode.ParsePeers(reach); err != nil {
					return err
				}
			}
			// a write may come while the region moves, and wait for that
			c.OpTimeout = max(c.OpTimeout, 3*c.RegionLease)
			return targetnode.Run(cmd.Context(), c)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&c.Name, "name", "", "name of this node; one of --peers, unless the node joins later")
	flags.StringVar(&peers, "peers", "",
		"the nodes that the cluster started with, as name=host:port, in the same order on every node")
	flags.StringVar(&reach, "reach", "",
		"where this node reaches nodes that join later, as name=host:port (default: where they were added)")
	flags.IntVar(&c.Number, "join", 0,
		"the number that this node got when it was added to a running cluster; 0 for a node of --peers")
	flags.StringVar(&c.DataDir, "data", "", "directory for the log, which must survive a restart")
	flags.StringVar(&c.ListenClient, "listen-client", "127.0.0.1:7001", "host:port to listen on for clients")
	flags.StringVar(&c.ListenPeer, "listen-peer", "127.0.0.1:7101", "host:port to listen on for the other nodes")
	flags.StringVar(&c.ListenControl, "listen-control", "",
		"host:port of the control port, where tests inject faults; anyone who can reach it can crash the node")
	flags.StringVar(&c.Reads, "reads", c.Reads,
		"how the leader serves reads: read-index, lease, or local (not linearizable)")
	flags.DurationVar(&c.ElectionTimeout, "election-timeout", c.ElectionTimeout,
		"minimum election timeout; each one is random, up to twice this")
	flags.BoolVar(&c.PreVote, "pre-vote", c.PreVote,
		"before an election, ask the other nodes whether this node could win (PreVote)")
	flags.BoolVar(&c.CheckQuorum, "check-quorum", c.CheckQuorum,
		"a leader without a quorum steps down; nodes that hear a leader refuse to vote")
	flags.Float64Var(&c.ClockError, "clock-error", c.ClockError,
		"maximum error of a clock's rate that leases must tolerate")
	flags.DurationVar(&c.RegionLease, "region-lease", 0,
		"length of the region lease; its holder serves all clients, whatever --reads says; 0: no region leader")
	flags.IntVar(&c.SnapshotEntries, "snapshot-entries", c.SnapshotEntries,
		"take a snapshot after this many applied entries, and drop the log before it")
	flags.StringVar(&c.RegionHome, "region-home", "",
		"the first region leader (default: any node but the Raft leader)")
	flags.StringSliceVar(&c.Defects, "defects", nil, "defects to switch on, to see whether tests find them")
	return cmd
}
