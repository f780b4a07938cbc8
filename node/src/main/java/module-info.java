/** Embeds an overlay node in an application. Start with {@link io.dunlin.node.OverlayNode}. */
@SuppressWarnings("module") // the qualified exports refer to modules that are compiled after this one
module io.dunlin.node {
    requires transitive io.dunlin.gossip;
    requires transitive io.dunlin.ipam;
    requires transitive io.dunlin.ipsec;
    requires transitive io.dunlin.lb;
    requires transitive io.dunlin.links;
    requires transitive io.dunlin.tcp;
    requires transitive io.dunlin.vxlan;
    requires jdk.jfr;
    requires jdk.net;
    requires org.pcollections;
    requires static com.google.errorprone.annotations;
    requires static transitive org.jspecify;

    exports io.dunlin.node;
    exports io.dunlin.node.state.addresses to
            io.dunlin.swarm;
    exports io.dunlin.node.diagnosis to
            io.dunlin.overlay;
    exports io.dunlin.node.edge.firewall to
            io.dunlin.daemon,
            io.dunlin.runners;
    exports io.dunlin.node.local to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.runners;
    exports io.dunlin.node.managers to
            io.dunlin.daemon,
            io.dunlin.metrics,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.node.packet.policy.matching to
            io.dunlin.daemon;
    exports io.dunlin.node.platform to
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.node.reconcile to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm;
    exports io.dunlin.node.reconcile.loops to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.node.background to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.engine,
            io.dunlin.kubernetes,
            io.dunlin.overlay,
            io.dunlin.runners,
            io.dunlin.swarm;
    exports io.dunlin.node.settings to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.node.syntax to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.swarm;
    exports io.dunlin.node.syntax.files to
            io.dunlin.daemon,
            io.dunlin.overlay;
    exports io.dunlin.node.state.security to
            io.dunlin.daemon,
            io.dunlin.overlay;
    exports io.dunlin.node.state.join to
            io.dunlin.overlay;
    exports io.dunlin.node.state.records to
            io.dunlin.daemon,
            io.dunlin.overlay;
}
