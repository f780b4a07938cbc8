/**
 * The replicated state of a swarm, and the Raft, RPC and certificate code that maintains it. This module is internal:
 * applications use {@code io.dunlin.swarm}.
 */
@SuppressWarnings("module") // The modules named in the qualified exports are built after this one.
module io.dunlin.cluster {
    exports io.dunlin.cluster.bytes to
            io.dunlin.swarm;
    exports io.dunlin.cluster.identity to
            io.dunlin.swarm;
    exports io.dunlin.cluster.rpc to
            io.dunlin.swarm;
    exports io.dunlin.cluster.manager to
            io.dunlin.swarm;
    exports io.dunlin.cluster.state to
            io.dunlin.swarm;
    exports io.dunlin.cluster.raft to
            io.dunlin.swarm;

    requires transitive io.dunlin.common;
    requires io.dunlin.ipam;
    requires org.bouncycastle.pkix;
    requires org.bouncycastle.provider;
    requires static org.jspecify;
    requires org.slf4j;
}
