/**
 * TCP and UDP in user space. {@link io.dunlin.tcp.TcpStack} and {@link io.dunlin.tcp.UdpStack} implement the protocols,
 * and {@link io.dunlin.tcp.sockets.SocketHost} provides Java sockets on top of them.
 */
@SuppressWarnings("module") // the qualified export refers to a module that is compiled after this one
module io.dunlin.tcp {
    requires transitive io.dunlin.vxlan;
    requires jdk.net;
    requires static transitive org.jspecify;

    exports io.dunlin.tcp;
    exports io.dunlin.tcp.sockets;
    exports io.dunlin.tcp.fragments to
            io.dunlin.node;
}
