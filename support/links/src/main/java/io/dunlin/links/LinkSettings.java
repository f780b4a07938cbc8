package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What links need to know of their host, such as how to cross a network that does not pass plain TCP to the gossip port.
 *
 * @param tlsListen a further address on which to accept links inside TLS, such as {@code 0.0.0.0:443}; null for none
 * @param proxy the proxy to try when a direct connection fails or is slow to open; null for none
 * @param vmGeneration a number that changes when this virtual machine is restored from a snapshot, which ends all links
 */
public record LinkSettings(
        @Nullable HostPort tlsListen, @Nullable HttpProxy proxy, LongSupplier vmGeneration) {
    /** No TLS port and no proxy, on a host that does not report restores. */
    public static final LinkSettings NONE = new LinkSettings(null, null, () -> 0);

    public LinkSettings withoutTlsPort() {
        return new LinkSettings(null, proxy, vmGeneration);
    }
}
