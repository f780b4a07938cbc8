package io.dunlin.node.packet.policy;

import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * The state of a tracked flow, packed into a long: a deadline in seconds (32 bits) and flags (32 bits).
 *
 * <p>A datagram flow ends at its deadline. A TCP connection does not: the deadline only says when its slot may be
 * reused. An idle connection therefore survives for as long as there is room. A stale entry is harmless, because a SYN
 * never passes as a reply.
 */
final class FlowState {
    /** The state of a flow that is not tracked. */
    static final long NONE = 0;

    /** The guarded endpoint opened the flow, so its replies need no rule. */
    private static final int OPENED = 1;

    /** The peer opened the flow, which lasts only as long as a rule allows it. */
    private static final int ACCEPTED = 2;

    private static final int REPLIED = 4;
    private static final int OWN_FIN = 8;
    private static final int PEER_FIN = 16;
    private static final int RESET = 32;

    // Idle timeouts in seconds. Except where noted, they are those of the load balancer's flow table.
    private static final int OPENING_TIMEOUT = 30;
    private static final int HALF_CLOSED_TIMEOUT = 7500;
    private static final int CLOSED_TIMEOUT = 10;
    private static final int DATAGRAM_TIMEOUT = 300;
    private static final int ECHO_TIMEOUT = 60;

    /** Five days, as in Linux's connection tracking, so that idle connections are the last to lose their slots. */
    private static final int ESTABLISHED_TIMEOUT = 432_000;

    /** How long the endpoint's datagrams count as replies to a peer, rather than as a flow of its own. */
    private static final int ACCEPTED_TIMEOUT = 60;

    /** How long a datagram flow counts as being in use after a packet. */
    private static final int IN_USE = 10;

    private FlowState() {}

    /** Returns the state of a datagram flow or ping that the endpoint opened, after a packet in either direction. */
    static long opened(int protocol, int now) {
        return of(OPENED, now + (protocol == IpProtocol.ICMP ? ECHO_TIMEOUT : DATAGRAM_TIMEOUT));
    }

    /** Returns the state of a datagram flow that the peer opened, after an allowed packet in either direction. */
    static long accepted(int now) {
        return of(ACCEPTED, now + ACCEPTED_TIMEOUT);
    }

    /** Returns the state of a TCP connection after the endpoint's SYN. */
    static long connecting(int now) {
        return of(OPENED, now + OPENING_TIMEOUT);
    }

    /** Returns the state of a TCP connection after a further segment. */
    static long afterSegment(long state, int tcpFlags, boolean isFromPeer, int now) {
        // A segment after a RST shows that the RST was ignored.
        int bits = (int) state & ~RESET | (isFromPeer ? REPLIED : 0);
        if ((tcpFlags & TcpHeader.FLAG_FIN) != 0) {
            bits |= isFromPeer ? PEER_FIN : OWN_FIN;
        }
        if ((tcpFlags & TcpHeader.FLAG_RST) != 0) {
            bits |= RESET;
        }
        return of(bits, now + tcpTimeout(bits));
    }

    private static int tcpTimeout(int bits) {
        int fins = bits & (OWN_FIN | PEER_FIN);
        if ((bits & RESET) != 0 || fins == (OWN_FIN | PEER_FIN)) {
            return CLOSED_TIMEOUT;
        }
        if ((bits & REPLIED) == 0) {
            return OPENING_TIMEOUT;
        }
        return fins == 0 ? ESTABLISHED_TIMEOUT : HALF_CLOSED_TIMEOUT;
    }

    private static long of(int bits, int deadline) {
        return (long) deadline << Integer.SIZE | bits;
    }

    /** Returns the seconds until the deadline, which are negative once it has passed. */
    static int remaining(long state, int now) {
        return (int) (state >> Integer.SIZE) - now;
    }

    /** Returns whether the endpoint opened the flow, and its deadline has not passed. */
    static boolean isOpened(long state, int now) {
        return (state & OPENED) != 0 && remaining(state, now) >= 0;
    }

    /**
     * Returns whether a flow that the endpoint opened is an established connection, or has had a datagram lately. Nothing
     * marks the end of a datagram flow, so most of those in a full table are no longer needed.
     */
    static boolean isInUse(long state, int now) {
        return remaining(state, now) > DATAGRAM_TIMEOUT - IN_USE;
    }

    /** Returns whether the peer opened the flow, and its deadline has not passed. */
    static boolean isAccepted(long state, int now) {
        return (state & ACCEPTED) != 0 && remaining(state, now) >= 0;
    }

    /** Returns whether the state is that of a TCP connection that has been closed or reset. */
    static boolean isClosed(long state) {
        return tcpTimeout((int) state) == CLOSED_TIMEOUT;
    }
}
