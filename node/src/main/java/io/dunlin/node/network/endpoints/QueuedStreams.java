package io.dunlin.node.network.endpoints;

import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets.Connection;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The streams that a workload had closed at one moment, and whose end its kernel has yet to deliver (docs/adr/0134). Nothing
 * but the socket table of its namespace tells them from open streams, because the FIN is queued behind the data. Not thread-safe.
 */
public final class QueuedStreams implements PendingStreams {
    /** A peer that has ignored more retransmissions or probes has been silent for at least six seconds. */
    private static final int MAX_UNANSWERED = 4;

    private final MonitoredDevice device;
    private Set<Connection> streams;

    /** Lists the streams from the matching addresses in a device's namespace. */
    QueuedStreams(MonitoredDevice device, Predicate<IpAddress> isSource) {
        this.device = device;
        this.streams = scan(stream -> isSource.test(stream.address()));
    }

    private Set<Connection> scan(Predicate<Connection> filter) {
        return device.callInNamespace(() -> ForeignSockets.closing(MAX_UNANSWERED)).orElse(List.of()).stream()
                .filter(filter)
                .collect(Collectors.toUnmodifiableSet());
    }

    public Set<Connection> streams() {
        return streams;
    }

    @Override
    public int remaining() {
        if (!streams.isEmpty()) {
            streams = scan(streams::contains);
        }
        return streams.size();
    }
}
