package io.dunlin.agent.endpoint;

import io.dunlin.agent.log.Console;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Delivers what the application has written to its sockets when the JVM exits, as a kernel would. */
public record Delivery(OverlayNetwork network, Endpoint endpoint) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration NOTABLE_STALL = Duration.ofSeconds(30);

    /**
     * Ends the connections that the application has left open, and waits until their data has arrived.
     *
     * @param stallLimit how long to wait for live peers that accept no more data
     */
    public void run(Duration stallLimit) throws InterruptedException {
        closeConnections();
        if (!awaitDelivery(stallLimit)) {
            giveUp(stallLimit);
        }
    }

    /** Like {@link #run}, but waits for as long as the peers live. It is for a process whose platform limits its exit. */
    public void runWithoutLimit() throws InterruptedException {
        closeConnections();
        if (!awaitDelivery(NOTABLE_STALL)) {
            Console.notice("the exit is waiting to deliver " + undelivered()
                    + " bytes to a peer that has read nothing for " + NOTABLE_STALL.toSeconds() + " s");
            var _ = awaitDelivery(ChronoUnit.FOREVER.getDuration());
        }
    }

    private void closeConnections() {
        SocketStack sockets = SocketStack.of(endpoint.socketHost());
        ClassLoader agent = Delivery.class.getClassLoader();
        sockets.haltThreadsExcept(thread -> agent.equals(thread.getContextClassLoader()));
        sockets.closeConnections();
    }

    /** Returns false if the delivery has made no progress for the given time. */
    private boolean awaitDelivery(Duration stallLimit) throws InterruptedException {
        long least = Long.MAX_VALUE;
        long progressedAt = System.nanoTime();
        for (long left = undelivered(); left > 0; left = undelivered()) {
            if (left < least) {
                least = left;
                progressedAt = System.nanoTime();
            } else if (Duration.ofNanos(System.nanoTime() - progressedAt).compareTo(stallLimit) >= 0) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    /** Resets the stalled connections, so that the node does not wait for them again when it closes. */
    private void giveUp(Duration stallLimit) {
        Predicate<TcpConnection> isPending = pendingDelivery();
        int reset = SocketStack.of(endpoint.socketHost()).withTcp(tcp -> {
            List<TcpConnection> stalled =
                    tcp.connections().stream().filter(isPending).toList();
            stalled.forEach(TcpConnection::abort);
            return stalled.size();
        });
        if (reset > 0) {
            String limit =
                    stallLimit.toMillisPart() == 0 ? stallLimit.toSeconds() + " s" : stallLimit.toMillis() + " ms";
            Console.warn("reset " + reset + " connection(s) with undelivered data, because the peer read nothing for "
                    + limit + " (the option wait sets the limit)");
        }
    }

    private long undelivered() {
        Predicate<TcpConnection> isPending = pendingDelivery();
        return SocketStack.of(endpoint.socketHost())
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
