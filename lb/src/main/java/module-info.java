/** Virtual IP load balancing in the data path, and DNS service discovery. Both use the same service table. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.lb {
    requires transitive io.dunlin.vxlan;
    requires static transitive org.jspecify;
    requires com.github.benmanes.caffeine;
    requires org.pcollections;

    exports io.dunlin.lb;
    exports io.dunlin.lb.internal to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.metrics,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.lb.dns;
    exports io.dunlin.lb.dns.internal to
            io.dunlin.docker,
            io.dunlin.node;
    exports io.dunlin.lb.dns.server;
    exports io.dunlin.lb.dns.upstream;
    exports io.dunlin.lb.dns.upstream.internal to
            io.dunlin.docker,
            io.dunlin.node;
}
