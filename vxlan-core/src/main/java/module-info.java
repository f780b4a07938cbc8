/**
 * The data path of an overlay network: packet batches, wire formats, the forwarding table, VXLAN encapsulation, TUN
 * devices and UDP sockets.
 */
@SuppressWarnings("module") // the qualified export names modules that are compiled later
module io.dunlin.vxlan {
    requires transitive io.dunlin.common;
    requires static transitive org.jspecify;

    exports io.dunlin.vxlan;
    exports io.dunlin.vxlan.internal to
            io.dunlin.daemon,
            io.dunlin.lb,
            io.dunlin.node,
            io.dunlin.swarm;
    exports io.dunlin.vxlan.errors to
            io.dunlin.daemon,
            io.dunlin.node;
    exports io.dunlin.vxlan.grouping to
            io.dunlin.node;
    exports io.dunlin.vxlan.io;
    exports io.dunlin.vxlan.io.internal to
            io.dunlin.node;
    exports io.dunlin.vxlan.io.linux;
    exports io.dunlin.vxlan.io.linux.internal to
            io.dunlin.daemon,
            io.dunlin.docker,
            io.dunlin.ipsec,
            io.dunlin.kubernetes,
            io.dunlin.node,
            io.dunlin.runners;
    exports io.dunlin.vxlan.packet;
    exports io.dunlin.vxlan.tunnel;
    exports io.dunlin.vxlan.wire;
    exports io.dunlin.vxlan.wire.internal to
            io.dunlin.daemon,
            io.dunlin.lb,
            io.dunlin.node,
            io.dunlin.overlay,
            io.dunlin.swarm,
            io.dunlin.tcp;
}
