package io.dunlin.node;

import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The calls from one caller to one port of a target that had the same verdict. A call is an attempt to open a TCP
 * connection, or a UDP or SCTP flow. Immutable. Applications do not implement this interface.
 */
public interface RecentFlow {
    /** A caller or a target, with the names that it had at the time of the calls. */
    interface Party {
        /**
         * Returns the endpoint's name. It is empty for a caller that used a published port, and for a target that is a
         * virtual IP or an unassigned address.
         */
        String endpoint();

        /** Returns the endpoint's node, or an empty string if there is no endpoint or it is static. */
        String node();

        /** Returns the lower-case names of the endpoint's services, or that of the virtual IP's service. */
        List<String> services();

        /** Returns the address in the latest call. All clients of published ports count as one caller. */
        IpAddress address();

        /**
         * Returns whether rules may match the endpoint's name. They do not if a scoped token's holder chose it, or an older
         * endpoint has it.
         */
        boolean isNameTrusted();
    }

    /** Returns the name of the node that recorded the calls. */
    String node();

    /** Returns the name of the network. */
    String network();

    /** Returns the side that sent first. */
    Party caller();

    /** Returns the called endpoint. For a call to a virtual IP, this is the backend, if one was selected. */
    Party target();

    /** Returns the IP protocol: 6 (TCP), 17 (UDP) or 132 (SCTP). */
    int protocol();

    /**
     * Returns the port of the backend, or that of the virtual IP if it is not offered. Returns 0 if this flow sums up
     * many ports.
     */
    int port();

    /** Returns what the recording node did with the calls. */
    FlowVerdict verdict();

    /** Returns the reason under which refused packets are counted in {@link NodeStats}. */
    Optional<DropReason> dropReason();

    /**
     * Returns the number of calls that went to this target first. A retransmitted SYN counts again, and the number of UDP
     * flows is approximate.
     */
    long count();

    /**
     * Returns the number of further calls that came to this target because another backend had failed them. They are in
     * the {@link #count} of that backend.
     *
     * @since 0.8.0
     */
    long redispatched();

    /** Returns whether the target has ever accepted one of the connections, or replied to one of the datagrams. */
    boolean isAnswered();

    /** Returns whether all these calls were made while the caller was trying many ports of the target. */
    boolean isScan();

    /** Returns the time of the first call. */
    Instant first();

    /** Returns the time of the latest call, or of the latest datagram. */
    Instant last();

    /**
     * Returns the rule that admits the caller's service, or else the caller itself, to this port. It is empty if the
     * flow has no single port, or rules do not trust the caller's names.
     */
    Optional<AccessRule> rule();
}
