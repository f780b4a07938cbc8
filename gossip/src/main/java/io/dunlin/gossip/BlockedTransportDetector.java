package io.dunlin.gossip;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that a member is reachable only by UDP or only by TCP, which usually means that a firewall admits just one
 * protocol on the gossip port.
 */
final class BlockedTransportDetector {
    /**
     * The number of consecutive probes answered only over TCP after which UDP is considered blocked. A single lost
     * packet is normal.
     */
    private static final int LOST_PROBES = 3;

    /**
     * The number of consecutive stream failures, each followed by a UDP ack, after which TCP is considered blocked. A
     * restarting member refuses some connections.
     */
    private static final int FAILED_STREAMS = 2;

    private static final int MAX_TRACKED_MEMBERS = 1000;

    private static final class FailureHistory {
        int lostProbes;
        int failedStreams;
        boolean hasAnswered;
        boolean isReported;
    }

    private final Observer observer;
    private final Map<InetSocketAddress, FailureHistory> members = new HashMap<>(); // only members with recent failures

    BlockedTransportDetector(Observer observer) {
        this.observer = observer;
    }

    /** Records that a probe was answered over UDP within the probe timeout. */
    void ackedOverUdp(InetSocketAddress address) {
        FailureHistory member = members.get(address);
        if (member == null) {
            return;
        }
        member.lostProbes = 0;
        member.hasAnswered = true;
        if (member.failedStreams == 0) {
            members.remove(address);
        } else if (member.failedStreams >= FAILED_STREAMS && !member.isReported) {
            member.isReported = true;
            observer.transportBlocked(address, false);
        }
    }

    /** Records that a probe was answered over TCP but not over UDP. */
    void ackedOverTcp(InetSocketAddress address) {
        FailureHistory member = historyOf(address);
        member.failedStreams = 0;
        member.lostProbes++;
        if (member.lostProbes >= LOST_PROBES && !member.isReported) {
            member.isReported = true;
            observer.transportBlocked(address, true);
        }
    }

    /** Returns whether UDP to a member is considered blocked, so that messages must be sent over TCP. */
    boolean isUdpBlocked(InetSocketAddress address) {
        FailureHistory member = members.get(address);
        return member != null && member.lostProbes >= LOST_PROBES;
    }

    void streamFailed(InetSocketAddress address) {
        FailureHistory member = historyOf(address);
        if (member.failedStreams == 0 || member.hasAnswered) {
            member.failedStreams++;
            member.hasAnswered = false;
        }
    }

    void streamSucceeded(InetSocketAddress address) {
        FailureHistory member = members.get(address);
        if (member != null) {
            member.failedStreams = 0;
            if (member.lostProbes == 0) {
                members.remove(address);
            }
        }
    }

    private FailureHistory historyOf(InetSocketAddress address) {
        if (members.size() >= MAX_TRACKED_MEMBERS && !members.containsKey(address)) {
            // bound the map: failures of this many members are not caused by a firewall, so discard the history
            members.clear();
        }
        return members.computeIfAbsent(address, _ -> new FailureHistory());
    }
}
