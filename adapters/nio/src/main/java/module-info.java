/**
 * Provides NIO channels and selectors on top of an endpoint's TCP and UDP stacks. Start with
 * {@link io.dunlin.nio.OverlaySelectorProvider}.
 */
module io.dunlin.nio {
    requires transitive io.dunlin.tcp;
    requires jdk.net;
    requires static transitive org.jspecify;

    exports io.dunlin.nio;
}
