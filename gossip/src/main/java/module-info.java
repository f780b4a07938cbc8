/**
 * Cluster membership and eventually consistent tables for thousands of nodes, wire-compatible with
 * hashicorp/memberlist.
 */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.gossip {
    requires transitive io.dunlin.common;
    requires static transitive org.jspecify;
    requires org.pcollections;

    exports io.dunlin.gossip;
    exports io.dunlin.gossip.hooks to
            io.dunlin.daemon,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.gossip.loop to
            io.dunlin.links;
    exports io.dunlin.gossip.sockets to
            io.dunlin.links,
            io.dunlin.overlay;
    exports io.dunlin.gossip.transport;
    exports io.dunlin.gossip.transport.internal to
            io.dunlin.links,
            io.dunlin.node;
    exports io.dunlin.gossip.wire;
    exports io.dunlin.gossip.wire.internal to
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.overlay;
}
