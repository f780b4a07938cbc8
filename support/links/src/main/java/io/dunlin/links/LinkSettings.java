package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * The settings for networks that do not pass plain TCP to the gossip port.
 *
 * @param tlsListen a further address on which to accept links inside TLS, such as {@code 0.0.0.0:443}; null for none
 * @param proxy the proxy to try when a direct connection fails or is slow to open; null for none
 */
public record LinkSettings(
        @Nullable HostPort tlsListen, @Nullable HttpProxy proxy) {
    /** No TLS port and no proxy. */
    public static final LinkSettings NONE = new LinkSettings(null, null);
}
