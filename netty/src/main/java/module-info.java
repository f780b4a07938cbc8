/**
 * Netty channels over an endpoint's TCP stack: {@link io.dunlin.netty.OverlaySocketChannel} connects, and
 * {@link io.dunlin.netty.OverlayServerSocketChannel} listens.
 */
module io.dunlin.netty {
    requires transitive io.dunlin.tcp;
    requires transitive io.netty.buffer;
    requires transitive io.netty.common;
    requires transitive io.netty.transport;
    requires static transitive org.jspecify;

    exports io.dunlin.netty;
}
