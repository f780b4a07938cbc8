package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOL_SOCKET;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SO_RCVBUF;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the settings of the host that slow a receiving socket down. A setting is reported only when the traffic has run
 * into it. One thread at a time counts, and any thread may read the counts, which may then be slightly stale.
 */
public final class ReceiveLimits {
    /** Returns an array of integers, since Linux 4.12 (sock_diag.h). */
    private static final int SO_MEMINFO = 55;

    private static final int SK_MEMINFO_DROPS = 8;

    /** Below this setting, one connection's window can overflow the buffer. */
    private static final int AMPLE_BUFFER = 4 << 20;

    /** A datagram above this size is probably part of a larger write. TCP falls back to such segments after timeouts. */
    private static final int LARGE_DATAGRAM = 1024;

    /** Less bulk traffic than this does not deserve a change to the host. */
    private static final long BULK_BYTES = 64 << 20;

    private static final int SINGLE_TO_COALESCED = 4;

    private long singleBytes;
    private long coalescedBytes;

    /** Counts a received message, whose segment size is 0 if it is one datagram. */
    public void count(int bytes, int segmentSize) {
        if (segmentSize > 0) {
            coalescedBytes += bytes;
        } else if (bytes > LARGE_DATAGRAM) {
            singleBytes += bytes;
        }
    }

    /** Returns each limit with its remedy. */
    public List<String> describe(int socket, boolean asksForCoalescing) {
        var state = new CallState();
        var limits = new ArrayList<String>();
        int setting = SocketCalls.getsockopt(state, socket, SOL_SOCKET, SO_RCVBUF) / 2; // Linux doubles it (socket(7)).
        if (setting < AMPLE_BUFFER
                && SocketCalls.getsockopt(state, socket, SOL_SOCKET, SO_MEMINFO, SK_MEMINFO_DROPS) > 0) {
            limits.add("the kernel has dropped datagrams, and the receive buffer has only " + setting
                    + " bytes: raise net.core.rmem_max and wmem_max on the host to " + AMPLE_BUFFER + ", and restart");
        }
        if (asksForCoalescing && singleBytes > Math.max(BULK_BYTES, SINGLE_TO_COALESCED * coalescedBytes)) {
            limits.add("large datagrams arrive one by one: enable gro on the host's network interface, and also"
                    + " rx-udp-gro-forwarding if the host forwards them to a container (ethtool -K)");
        }
        return limits;
    }
}
