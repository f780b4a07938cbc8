package io.dunlin.node.edge.shares;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Shares the host's ephemeral ports among the gateways' TCP connections. The kernel has all of them for each destination,
 * so networks compete only if they call the same server. A port in TIME-WAIT still counts for its network. Confined to the
 * gateways' event loop.
 */
public final class DestinationPorts {
    /** Linux's TCP_TIMEWAIT_LEN, and a second for the width of a {@link Closed}. */
    static final long TIME_WAIT_NANOS = Duration.ofSeconds(61).toNanos();

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Bounds the memory. The ports of further uses are released at once. */
    private static final int MAX_USES_PER_SECOND = 256;

    private record Destination(IpAddress address, int port) {}

    private record Use(String network, Destination destination) {}

    /** The ports that entered TIME-WAIT within one second. */
    private record Closed(long sinceNanos, Map<Use, Integer> ports) {}

    private final int capacity;
    private final boolean reusesTimeWait;
    private final Limit limit;
    private final Map<Destination, Integer> ofNode = new HashMap<>();
    private final Map<Use, Integer> ofNetworks = new HashMap<>();
    private final Deque<Closed> timeWait = new ArrayDeque<>();

    DestinationPorts(HostCapacity host, Limits limits) {
        this.capacity = host.ephemeralPorts();
        this.reusesTimeWait = host.reusesTimeWait();
        this.limit = limits.of(
                "gateway source ports",
                "a network has used up its share of the host's " + capacity + " for one destination, so further"
                        + " connections to it are refused: reuse connections, widen net.ipv4.ip_local_port_range, or"
                        + " set net.ipv4.tcp_tw_reuse to 1");
    }

    /** Takes a port for a connection, or records the refusal and returns false. */
    public boolean tryTake(String network, IpAddress address, int port, long nowNanos) {
        expire(nowNanos);
        var use = new Use(network, new Destination(address, port));
        int held = ofNetworks.getOrDefault(use, 0);
        if (held >= FairPool.limit(capacity, ofNode.getOrDefault(use.destination, 0) - held)) {
            limit.refusedAt(Limit.network(network) + " to port " + port + " of " + address);
            return false;
        }
        ofNetworks.put(use, held + 1);
        ofNode.merge(use.destination, 1, Integer::sum);
        return true;
    }

    public void release(String network, IpAddress address, int port) {
        release(new Use(network, new Destination(address, port)), 1);
    }

    /** Releases the port of a connection that the host has closed first, once the kernel can use it again. */
    public void releaseAfterTimeWait(String network, IpAddress address, int port, long nowNanos) {
        expire(nowNanos);
        if (timeWait.isEmpty() || nowNanos - timeWait.getLast().sinceNanos() >= SECOND_NANOS) {
            timeWait.add(new Closed(nowNanos, new HashMap<>()));
        }
        var use = new Use(network, new Destination(address, port));
        Map<Use, Integer> latest = timeWait.getLast().ports();
        if (reusesTimeWait || latest.size() == MAX_USES_PER_SECOND && !latest.containsKey(use)) {
            release(use, 1);
        } else {
            latest.merge(use, 1, Integer::sum);
        }
    }

    private void expire(long nowNanos) {
        while (!timeWait.isEmpty() && nowNanos - timeWait.getFirst().sinceNanos() >= TIME_WAIT_NANOS) {
            timeWait.remove().ports().forEach(this::release);
        }
    }

    private void release(Use use, int ports) {
        ofNetworks.computeIfPresent(use, (_, count) -> count > ports ? count - ports : null);
        ofNode.computeIfPresent(use.destination, (_, count) -> count > ports ? count - ports : null);
    }
}
