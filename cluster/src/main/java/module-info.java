/** What the managers of a swarm agree on, and how. It has no API for programs: {@code io.dunlin.swarm} has. */
@SuppressWarnings({"module", "requires-automatic"
}) // nodes are built later, and MicroRaft has no module name of its own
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
    exports io.dunlin.cluster.scheduler to
            io.dunlin.swarm;

    requires io.dunlin.ipam;
    requires org.bouncycastle.pkix;
    requires org.bouncycastle.provider;
    requires static org.jspecify;
    requires microraft;
}
