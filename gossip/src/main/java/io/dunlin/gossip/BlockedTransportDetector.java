package io.dunlin.gossip;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that a member is reachable only by UDP or only by TCP. This usually means that a firewall allows only one of
 * the two protocols on the gossip port.
 */
final class BlockedTransportDetector {
    /**
     * The threshold for considering UDP blocked: the number of consecutive probes that were acked only over TCP. A
     * single lost packet is normal.
     */
    private static final int LOST_PROBES = 3;

    /**
     * The threshold for considering TCP blocked: the number of consecutive TCP failures that were each followed by a
     * UDP ack. One failure is not enough, because a member refuses connections while it restarts.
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

    /** Forgets the failures from before a member joined, because it was probably not running then. */
    void joined(InetSocketAddress address) {
        streamSucceeded(address);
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
            // Keep the map bounded. When this many members fail, a firewall is not the cause, so the history can be
            // discarded.
            members.clear();
        }
        return members.computeIfAbsent(address, _ -> new FailureHistory());
    }
}
