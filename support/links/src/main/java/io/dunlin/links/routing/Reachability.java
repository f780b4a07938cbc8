package io.dunlin.links.routing;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of the dial-back check: whether other members can reach this one at its advertised addresses.
 *
 * @param observed the source address of this member's link, as the checking member saw it, or null without a check
 * @param gossipTcp the result for the gossip port over TCP
 * @param gossipUdp the result for the gossip port over UDP
 * @param dataPath the result for the data-path port
 * @param reason why the member has this state, as a clause for an operator; empty if it is reachable
 * @param membersWithoutSupport some of the live members that cannot communicate with an outbound-only member
 */
public record Reachability(
        State state,
        @Nullable InetSocketAddress observed,
        Port gossipTcp,
        Port gossipUdp,
        Port dataPath,
        String reason,
        List<String> membersWithoutSupport) {
    /** The reachability of a member that no other member has checked. */
    public static final Reachability UNKNOWN = new Reachability(
            State.UNKNOWN,
            null,
            Port.UNTESTED,
            Port.UNTESTED,
            Port.UNTESTED,
            "no other member has checked this node",
            List.of());

    public Reachability {
        membersWithoutSupport = List.copyOf(membersWithoutSupport);
    }

    /** Whether a member can be dialed. In every state but {@link #OUTBOUND_ONLY}, it is an ordinary member. */
    public enum State {
        /** No check has completed. The first member of a cluster stays in this state until it asks for a check. */
        UNKNOWN,
        REACHABLE,
        /** The member cannot be dialed, and takes part through its home nodes. The state lasts until it stops. */
        OUTBOUND_ONLY,
        /** The member cannot be dialed, and cannot become outbound-only either. */
        UNREACHABLE
    }

    /** The result of dialing one port. */
    public enum Port {
        UNTESTED,
        OPEN,
        BLOCKED
    }
}
