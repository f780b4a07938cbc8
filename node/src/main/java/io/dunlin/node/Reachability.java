package io.dunlin.node;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether other nodes can dial this node, and how it stays connected if they cannot. A node finds out when it joins, by
 * asking a member to dial it back.
 *
 * @param state the result of the dial-back check
 * @param reason a human-readable explanation of the state, or an empty string; the wording may change
 * @param observedAddress the source address that the checking member saw on this node's TCP connection, or null before
 *     the first check
 * @param ports the result for each port that the member dialed
 * @param nat how the NAT in front of this node maps the data-path port
 * @param mappedAddresses the addresses and ports from which other members receive this node's data-path packets
 * @param homes the home nodes with which this node has a link; empty unless it is {@link State#OUTBOUND_ONLY}
 * @param links the open TCP links with other members, in either direction
 * @param membersWithoutSupport the members without links, such as memberlist agents, which cannot reach a node behind NAT
 */
public record Reachability(
        State state,
        String reason,
        @Nullable InetSocketAddress observedAddress,
        List<Port> ports,
        Nat nat,
        List<InetSocketAddress> mappedAddresses,
        List<String> homes,
        List<Link> links,
        List<String> membersWithoutSupport) {
    /** The reachability of a node that no member has checked. */
    public static final Reachability UNKNOWN = new Reachability(
            State.UNKNOWN, "", null, List.of(), Nat.UNKNOWN, List.of(), List.of(), List.of(), List.of());

    /** Creates an instance with immutable copies of the lists. */
    public Reachability {
        ports = List.copyOf(ports);
        mappedAddresses = List.copyOf(mappedAddresses);
        homes = List.copyOf(homes);
        links = List.copyOf(links);
        membersWithoutSupport = List.copyOf(membersWithoutSupport);
    }

    /** The result of the dial-back check. */
    public enum State {
        /** No member has checked this node, for example because it is the first node of its cluster. */
        UNKNOWN,
        /** Other nodes can dial this node at its advertised address. */
        REACHABLE,
        /** Other nodes cannot dial this node, so it keeps TCP links to its home nodes and is reached through them. */
        OUTBOUND_ONLY,
        /**
         * Other nodes cannot dial this node, and it cannot become outbound-only: it is a manager, the cluster has no
         * gossip key, or some members lack support.
         */
        UNREACHABLE
    }

    /** The mapping behavior of a NAT (RFC 4787 section 4.1). */
    public enum Nat {
        /** Too few members have reported this node's address. */
        UNKNOWN,
        /** Members see the node's own address and port. */
        NONE,
        /** All members see the same address and port, so hole punching usually works. */
        ENDPOINT_INDEPENDENT,
        /** Each member sees another port (a symmetric NAT), so traffic to other nodes behind NAT is usually relayed. */
        ENDPOINT_DEPENDENT,
        /** No member answers over UDP, so all traffic uses TCP links. */
        NO_UDP
    }

    /**
     * The result of dialing one of this node's ports.
     *
     * @param purpose {@code gossip} or {@code data path}
     * @param protocol {@code tcp} or {@code udp}
     * @param port the advertised port number
     * @param isOpen whether the member's connection or packet arrived
     */
    public record Port(String purpose, String protocol, int port, boolean isOpen) {}

    /**
     * An open TCP link with another member.
     *
     * @param peer the member's name
     * @param address the remote address of the connection
     * @param transport {@code tcp}, {@code tls} or {@code proxy}
     */
    public record Link(String peer, InetSocketAddress address, String transport) {}
}
