/**
 * TCP and UDP in user space. {@link io.dunlin.tcp.sockets.SocketHost} provides Java sockets on top of them.
 */
@SuppressWarnings("module") // the qualified export refers to a module that is compiled after this one
module io.dunlin.tcp {
    requires transitive io.dunlin.vxlan;
    requires jdk.net;
    requires static transitive org.jspecify;

    exports io.dunlin.tcp to
            io.dunlin.daemon,
            io.dunlin.kubernetes,
            io.dunlin.metrics,
            io.dunlin.netty,
            io.dunlin.nio,
            io.dunlin.node,
            io.dunlin.overlay;
    exports io.dunlin.tcp.sockets;
    exports io.dunlin.tcp.sockets.internal to
            io.dunlin.daemon,
            io.dunlin.kubernetes,
            io.dunlin.netty,
            io.dunlin.nio,
            io.dunlin.node,
            io.dunlin.overlay;
    exports io.dunlin.tcp.fragments to
            io.dunlin.node;
}
