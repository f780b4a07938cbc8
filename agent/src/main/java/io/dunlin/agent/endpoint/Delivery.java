package io.dunlin.agent.endpoint;

import io.dunlin.agent.log.Console;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.SocketHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Delivers what the application has written to its sockets when the JVM exits, as a kernel would. */
public record Delivery(OverlayNetwork network, Endpoint endpoint, boolean hasWaitOption) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /**
     * Ends the connections that the application has left open, and waits until their data has arrived.
     *
     * @param stallLimit how long to wait for live peers that accept no more data
     */
    public void run(Duration stallLimit) throws InterruptedException {
        SocketHost sockets = endpoint.socketHost();
        ClassLoader agent = Delivery.class.getClassLoader();
        sockets.haltThreadsExcept(thread -> agent.equals(thread.getContextClassLoader()));
        sockets.closeConnections();
        long least = Long.MAX_VALUE;
        long progressedAt = System.nanoTime();
        for (long left = undelivered(); left > 0; left = undelivered()) {
            if (left < least) {
                least = left;
                progressedAt = System.nanoTime();
            } else if (Duration.ofNanos(System.nanoTime() - progressedAt).compareTo(stallLimit) >= 0) {
                giveUp(stallLimit);
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Resets the stalled connections, so that the node does not wait for them again when it closes. */
    private void giveUp(Duration stallLimit) {
        Predicate<TcpConnection> isPending = pendingDelivery();
        int reset = endpoint.socketHost().withTcp(tcp -> {
            List<TcpConnection> stalled =
                    tcp.connections().stream().filter(isPending).toList();
            stalled.forEach(TcpConnection::abort);
            return stalled.size();
        });
        if (reset > 0) {
            String limit =
                    stallLimit.toMillisPart() == 0 ? stallLimit.toSeconds() + " s" : stallLimit.toMillis() + " ms";
            Console.warn("reset " + reset + " connection(s) with undelivered data, because the peer read nothing for "
                    + limit + (hasWaitOption ? " (the option wait sets the limit)" : ""));
        }
    }

    private long undelivered() {
        Predicate<TcpConnection> isPending = pendingDelivery();
        return endpoint.socketHost()
                .withTcp(tcp -> tcp.connections().stream()
                        .filter(isPending)
                        .mapToLong(TcpConnection::unacknowledgedBytes)
                        .sum());
    }

    /** Selects the connections with unacknowledged data for live peers. A peer that has left or was given up has no name. */
    private Predicate<TcpConnection> pendingDelivery() {
        Optional<Zone> zone = network.services().zone();
        return connection -> connection.unacknowledgedBytes() > 0
                && !endpoint.spec().addresses().contains(connection.remoteAddress())
                && zone.flatMap(names -> names.nameOf(connection.remoteAddress()))
                        .isPresent();
    }
}
