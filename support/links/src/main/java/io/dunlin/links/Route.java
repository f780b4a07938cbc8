package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * One way to connect to a member.
 *
 * @param proxy the proxy to tunnel through, or null for a direct connection
 */
record Route(HostPort target, @Nullable HttpProxy proxy, boolean usesTls) {
    Link.Kind kind() {
        if (proxy != null) {
            return Link.Kind.PROXY;
        }
        return usesTls ? Link.Kind.TLS : Link.Kind.TCP;
    }

    /** Returns the route to the same port with TLS switched on or off. */
    Route withOtherProtocol() {
        return new Route(target, proxy, !usesTls);
    }

    /** Describes the route regardless of its protocol. */
    String destination() {
        return target + (proxy == null ? "" : " through the proxy " + proxy.address());
    }
}
