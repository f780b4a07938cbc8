/** Authenticated TCP links, and the routing of gossip between members that cannot dial each other. It has no API. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.links {
    requires transitive io.dunlin.gossip;
    requires static transitive org.jspecify;

    exports io.dunlin.links to
            io.dunlin.daemon,
            io.dunlin.kubernetes,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.links.protocol to
            io.dunlin.kubernetes,
            io.dunlin.overlay;
    exports io.dunlin.links.routing to
            io.dunlin.daemon,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.links.streams to
            io.dunlin.kubernetes,
            io.dunlin.overlay;
}
