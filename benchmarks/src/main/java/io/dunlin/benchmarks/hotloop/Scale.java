package io.dunlin.benchmarks.hotloop;

/** How many flows, peers and access rules a node has. Each batch takes the next flows, in a shuffled order. */
public enum Scale {
    /** As many flows as a batch has, to three backends on one peer. All data fits into the caches. */
    ONE_BATCH(0, 3, 1, 0),
    FLOWS_100K(100_000, 3, 1, 0),

    /** Each peer has one backend. */
    PEERS_1000(10_000, 1000, 1000, 0),

    /** The client has 1,000 rules, so its flows are tracked. */
    RULES_FLOWS_100K(100_000, 3, 1, 1000);

    private final int flows;
    final int backends;
    final int peers;
    final int rules;

    Scale(int flows, int backends, int peers, int rules) {
        this.flows = flows;
        this.backends = backends;
        this.peers = peers;
        this.rules = rules;
    }

    int flows(Traffic traffic) {
        return Math.max(flows, traffic.connections);
    }
}
