/**
 * Cluster membership and eventually consistent tables for thousands of nodes, wire-compatible with
 * hashicorp/memberlist. This module depends on no other Dunlin module.
 */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.gossip {
    requires static transitive org.jspecify;
    requires org.pcollections;
    requires org.slf4j;

    exports io.dunlin.gossip;
    exports io.dunlin.gossip.links to
            io.dunlin.daemon,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.gossip.links.protocol to
            io.dunlin.overlay;
    exports io.dunlin.gossip.links.streams to
            io.dunlin.overlay;
    exports io.dunlin.gossip.log to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm;
    exports io.dunlin.gossip.routing to
            io.dunlin.daemon,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.gossip.transport;
    exports io.dunlin.gossip.wire;
}
