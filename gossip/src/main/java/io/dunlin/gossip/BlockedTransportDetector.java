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

    private static final int MAX_WATCHED = 1000;

    private static final class Watched {
        int lostProbes;
        int failedStreams;
        boolean hasAnswered;
        boolean isReported;
    }

    private final Observer observer;
    private final Map<InetSocketAddress, Watched> members = new HashMap<>(); // only members with recent failures

    BlockedTransportDetector(Observer observer) {
        this.observer = observer;
    }

    /** Records that a probe was answered over UDP within the probe timeout. */
    void answeredByPacket(InetSocketAddress address) {
        Watched member = members.get(address);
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
    void answeredByStream(InetSocketAddress address) {
        Watched member = watched(address);
        member.failedStreams = 0;
        member.lostProbes++;
        if (member.lostProbes >= LOST_PROBES && !member.isReported) {
            member.isReported = true;
            observer.transportBlocked(address, true);
        }
    }

    /** Returns whether UDP to a member is considered blocked, so that messages must be sent over TCP. */
    boolean losesPackets(InetSocketAddress address) {
        Watched member = members.get(address);
        return member != null && member.lostProbes >= LOST_PROBES;
    }

    void streamFailed(InetSocketAddress address) {
        Watched member = watched(address);
        if (member.failedStreams == 0 || member.hasAnswered) {
            member.failedStreams++;
            member.hasAnswered = false;
        }
    }

    void streamSucceeded(InetSocketAddress address) {
        Watched member = members.get(address);
        if (member != null) {
            member.failedStreams = 0;
            if (member.lostProbes == 0) {
                members.remove(address);
            }
        }
    }

    private Watched watched(InetSocketAddress address) {
        if (members.size() >= MAX_WATCHED && !members.containsKey(address)) {
            // bound the map: failures of this many members are not caused by a firewall, so discard the history
            members.clear();
        }
        return members.computeIfAbsent(address, _ -> new Watched());
    }
}
