/**
 * Provides Netty channels on top of an endpoint's TCP stack. Use {@link io.dunlin.netty.OverlaySocketChannel} for
 * clients and {@link io.dunlin.netty.OverlayServerSocketChannel} for servers.
 */
module io.dunlin.netty {
    requires transitive io.dunlin.tcp;
    requires transitive io.netty.buffer;
    requires transitive io.netty.common;
    requires transitive io.netty.transport;
    requires static transitive org.jspecify;

    exports io.dunlin.netty;
}
