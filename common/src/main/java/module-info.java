/** The threads, logging, HTTP and other plumbing of Dunlin's modules. It has no API. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.common {
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports io.dunlin.common.crypto to
            io.dunlin.cluster,
            io.dunlin.gossip,
            io.dunlin.ipsec,
            io.dunlin.kubernetes,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.runners,
            io.dunlin.tcp,
            io.dunlin.vxlan;
    exports io.dunlin.common.host to
            io.dunlin.cluster,
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.ipsec,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm,
            io.dunlin.vxlan;
    exports io.dunlin.common.http to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.kubernetes,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.overlay;
    exports io.dunlin.common.log to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.gossip,
            io.dunlin.kubernetes,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm;
    exports io.dunlin.common.pacing to
            io.dunlin.cluster,
            io.dunlin.docker,
            io.dunlin.kubernetes,
            io.dunlin.lb,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.swarm,
            io.dunlin.tcp;
    exports io.dunlin.common.text to
            io.dunlin.cluster,
            io.dunlin.daemon,
            io.dunlin.engine,
            io.dunlin.gossip,
            io.dunlin.ipsec,
            io.dunlin.lb,
            io.dunlin.links,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm,
            io.dunlin.vxlan;
    exports io.dunlin.common.threads to
            io.dunlin.cluster,
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.gossip,
            io.dunlin.ipsec,
            io.dunlin.kubernetes,
            io.dunlin.lb,
            io.dunlin.links,
            io.dunlin.netty,
            io.dunlin.nio,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm,
            io.dunlin.tcp,
            io.dunlin.vxlan;
}
