/**
 * The data path of an overlay network: packet batches, wire formats, the forwarding table, VXLAN encapsulation, TUN
 * devices and UDP sockets.
 */
module io.dunlin.vxlan {
    requires static transitive org.jspecify;

    exports io.dunlin.vxlan;
    exports io.dunlin.vxlan.io;
    exports io.dunlin.vxlan.io.linux;
    exports io.dunlin.vxlan.packet;
    exports io.dunlin.vxlan.wire;
}
