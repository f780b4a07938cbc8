package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import java.util.List;

/**
 * How reachable members see this node's data-path port.
 *
 * @param observed the distinct source addresses that they have reported
 */
public record NatReport(Type type, List<NextHop.Udp> observed) {
    /** The mapping behavior of the NAT in front of the node (RFC 4787 section 4.1). */
    public enum Type {
        /** No member has answered over UDP yet. */
        UNKNOWN,
        /** No home node answers over UDP. */
        UDP_BLOCKED,
        /** Members see one of the node's own addresses. */
        NONE,
        /** The address is translated, but it takes a second member to tell how. */
        TRANSLATED,
        /** All members see the same address and port, so hole punching is likely to work. */
        ENDPOINT_INDEPENDENT,
        /** Members see different ports, as behind a symmetric NAT, so hole punching is unlikely to work. */
        ENDPOINT_DEPENDENT
    }

    public NatReport {
        observed = List.copyOf(observed);
    }
}
