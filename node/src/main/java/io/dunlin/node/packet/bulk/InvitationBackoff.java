package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Invites a peer ever more rarely while its links fail or end early. Not thread-safe. */
final class InvitationBackoff {
    private static final int MAX_PEERS = 1024;
    private static final long FIRST_DELAY = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DELAY = TimeUnit.MINUTES.toNanos(5);

    /** A link that has lasted this long has worked. */
    private static final long SUCCESS = BulkLink.IDLE_TICKS * BulkLink.TICK_NANOS;

    private record Wait(long since, long delay) {}

    private final Map<IpAddress, Wait> waits = new LinkedHashMap<>();

    /** Returns whether the peer may be invited, and if so, records the invitation. */
    boolean tryInvite(IpAddress peer, long nowNanos) {
        Wait last = waits.get(peer);
        if (last != null && nowNanos - last.since() < last.delay()) {
            return false;
        }
        waits.put(peer, new Wait(nowNanos, last == null ? FIRST_DELAY : Math.min(2 * last.delay(), MAX_DELAY)));
        if (waits.size() > MAX_PEERS) {
            waits.remove(waits.keySet().iterator().next());
        }
        return true;
    }

    void onEnded(IpAddress peer, long nowNanos) {
        Wait last = waits.remove(peer);
        if (last != null && nowNanos - last.since() < SUCCESS) {
            waits.put(peer, new Wait(nowNanos, last.delay()));
        }
    }
}
