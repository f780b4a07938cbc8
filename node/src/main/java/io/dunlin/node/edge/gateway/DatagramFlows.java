package io.dunlin.node.edge.gateway;

import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The UDP flows and pings of one endpoint, each of which has a socket on the host. Confined to the {@link HostSockets} thread.
 *
 * <p>A flow is expendable until it has proven to be a conversation. While such flows fill half of the table, only they are
 * evicted, so that dead destinations and DNS queries displace no other.
 */
final class DatagramFlows {
    /** A flow of the table. Its {@link #end} method must {@linkplain #remove remove} it. */
    interface Entry extends EventLoop.Handler {
        /** Returns whether evicting the flow would probably lose a datagram. */
        boolean isInUse();
    }

    private final GatewayLimits limits;
    private final Runnable onRefused;

    // Both maps have the least recently used flow first.
    private final Map<Flow, Entry> all = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Flow, Entry> expendable = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * Creates an empty table.
     *
     * @param onRefused runs when a flow that is in use is evicted
     */
    DatagramFlows(GatewayLimits limits, Runnable onRefused) {
        this.limits = limits;
        this.onRefused = onRefused;
    }

    /** Returns a flow, or null if there is none, and marks it as the most recently used. */
    @Nullable
    Entry use(Flow flow) {
        var _ = expendable.get(flow);
        return all.get(flow);
    }

    /**
     * Evicts a flow, if there is no room for another. An endpoint may have no more flows than its network has left, and evicts two
     * until it has shrunk to that share.
     *
     * @throws IOException if the network has used up its share of the descriptors
     */
    void makeRoom() throws IOException {
        for (int i = 0;
                i < 2
                        && !all.isEmpty()
                        && all.size()
                                >= Math.min(
                                        limits.maxFlows, limits.shares.flows().available());
                i++) {
            Entry oldest = (2 * expendable.size() >= all.size() ? expendable : all)
                    .values()
                    .iterator()
                    .next();
            if (oldest.isInUse()) {
                onRefused.run();
            }
            oldest.end();
        }
        if (!limits.shares.admitsSocket()) {
            throw new IOException("cannot open another flow: the network's share of the file descriptors is used up");
        }
    }

    void add(Flow flow, Entry entry) {
        all.put(flow, entry);
        expendable.put(flow, entry);
        limits.shares.flows().take(1);
        limits.shares.descriptors().take(1);
    }

    /** Records a reply, after which a flow is no longer expendable unless it was a DNS query. */
    void onReply(Flow flow) {
        var _ = use(flow);
        if (flow.targetPort() != NameAnswer.PORT) {
            expendable.remove(flow);
        }
    }

    /** Removes a flow, and returns whether it was in the table. */
    boolean remove(Flow flow, Entry entry) {
        expendable.remove(flow, entry);
        boolean wasKnown = all.remove(flow, entry);
        if (wasKnown) {
            limits.shares.flows().release(1);
            limits.shares.descriptors().release(1);
        }
        return wasKnown;
    }

    /** Ends the flows that match a test, which gets their protocol and their four-tuple. */
    void endIf(BiPredicate<Integer, Flow> test) {
        Map.copyOf(all).forEach((flow, entry) -> {
            if (test.test(entry instanceof PingFlow ? PingFlow.protocol(flow) : IpProtocol.UDP, flow)) {
                entry.end();
            }
        });
    }

    void endAll() {
        List.copyOf(all.values()).forEach(Entry::end);
    }
}
