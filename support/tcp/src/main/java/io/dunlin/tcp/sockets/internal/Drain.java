package io.dunlin.tcp.sockets.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.TcpStack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits until peers have acknowledged written data, because a user-space TCP stack cannot keep sending after its node has
 * stopped. Every close and every exit follows this one rule (docs/adr/0135). The wait for a connection ends when:
 *
 * <ol>
 *   <li>The peer has acknowledged the data.
 *   <li>The connection has been reset: by the peer, or by this node, which has proof that the peer's stack has ended.
 *   <li>The peer is gone: it is silent, and its address is {@linkplain Routes#isVacant vacant}. So is a peer that reads
 *       nothing and belongs to the drained stacks itself, because it ends with them.
 *   <li>The {@link DrainLimit} is reached, or the peer is silent and this node is {@linkplain Routes#isOutForGood out of its
 *       swarm}. Only these count as {@linkplain #undelivered giving up}, because the peer may be alive.
 * </ol>
 *
 * <p>Each wait covers only the data that exists when it begins, so a busy program cannot prolong it forever. Waits are
 * uninterruptible, preserve the interrupt status, and take no lock but those of the stacks. Not thread-safe, but several
 * drains may wait for one stack.
 */
public final class Drain {
    /** The time between reviews of the stalled connections. A delivery ends the wait at once. */
    private static final Duration ROUND = Duration.ofMillis(250);

    /** A probe makes a restarted peer reset the connection, and spares a returning one TCP's backoff of up to two minutes. */
    private static final long PROBE_NANOS = Duration.ofSeconds(2).toNanos();

    /** How long a peer that appears to be gone may stay idle. An endpoint that is attached again needs a moment. */
    private static final long GRACE_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Duration NOTABLE_STALL = Duration.ofSeconds(30);

    /** Long enough for two retransmissions. A peer that misses only the FIN has all data. */
    private static final Duration FIN_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The data that a drain has given up on.
     *
     * @param peer the address and port of one of the peers
     */
    public record Undelivered(int connections, long bytes, String peer) {
        @Override
        public String toString() {
            return bytes + " bytes of " + connections + " connection(s) to " + peer
                    + (connections > 1 ? " and others" : "");
        }
    }

    private enum State {
        AWAITED,
        STALLED,
        PEER_GONE,
        ENDED
    }

    /** The data of one connection. Its methods need the lock of its stack. */
    private final class Backlog {
        final SocketStack stack;
        final TcpConnection connection;

        /** The sequence number after the awaited data. */
        final int end;

        State state = State.AWAITED;
        int acknowledged;
        long progressedAt = elapsed;
        long probedAt = elapsed;

        Backlog(SocketStack stack, TcpConnection connection) {
            this.stack = stack;
            this.connection = connection;
            this.acknowledged = connection.acknowledgedByPeer();
            this.end = acknowledged + connection.unacknowledgedBytes();
        }

        boolean isPending() {
            return connection.isConnected() && end - connection.acknowledgedByPeer() > 0;
        }

        void review() {
            if (acknowledged != connection.acknowledgedByPeer()) {
                acknowledged = connection.acknowledgedByPeer();
                progressedAt = elapsed;
                probedAt = elapsed;
            }
            state = currentState();
            if (state == State.STALLED) {
                stack.tcpSockets().stalls().put(connection, acknowledged);
            } else if (state == State.AWAITED && elapsed - probedAt >= PROBE_NANOS) {
                probedAt = elapsed;
                connection.probePeer();
            }
        }

        private State currentState() {
            if (!isPending()) {
                boolean hasTimedOut = end - acknowledged > 0 && connection.failure() == TcpFailure.TIMED_OUT;
                return hasTimedOut ? State.STALLED : State.ENDED;
            }
            if (connection.peerSilenceNanos() >= GRACE_NANOS
                    && stack.tcpSockets().isOutForGood()) {
                wasOutForGood = true;
                return State.STALLED;
            }
            long stall = elapsed - progressedAt;
            if (isVacant() || limit.limitsStalls() && stall >= GRACE_NANOS && hasDrainedPeer()) {
                return State.PEER_GONE;
            }
            boolean hasStalledBefore = stack.tcpSockets().stalls().getOrDefault(connection, end) == acknowledged;
            return stall >= NANOSECONDS.convert(limit.stall()) || hasStalledBefore ? State.STALLED : State.AWAITED;
        }

        private boolean isVacant() {
            return connection.peerSilenceNanos() >= GRACE_NANOS
                    && stack.tcpSockets().isVacant(connection.remoteAddress());
        }

        private boolean hasDrainedPeer() {
            return stacks.stream()
                    .anyMatch(each -> each.hasConnection(
                            connection.remoteAddress(),
                            connection.remotePort(),
                            connection.localAddress(),
                            connection.localPort()));
        }
    }

    private final List<SocketStack> stacks;
    private final DrainLimit limit;
    private final Consumer<String> onLongStall;
    private final Map<TcpConnection, Backlog> backlogs = new LinkedHashMap<>();

    /** The nanoseconds since this drain began. As for a {@link Deadline}, waiting counts even if the clock stands still. */
    private long elapsed;

    private long lastReading;
    private boolean hasReportedStall;
    private boolean wasOutForGood;

    /**
     * Begins a drain, and with it the total time of its limit.
     *
     * @param onLongStall is told once, with a clause such as "waiting to deliver …", why the drain takes so long
     */
    public Drain(List<SocketStack> stacks, DrainLimit limit, Consumer<String> onLongStall) {
        this.stacks = List.copyOf(stacks);
        this.limit = limit;
        this.onLongStall = onLongStall;
        this.lastReading = readClock();
    }

    /**
     * Returns why the {@link #undelivered} data was given up, as a clause.
     *
     * @param aboutLimit is appended if the cause is the limit
     */
    public String reason(String aboutLimit) {
        return wasOutForGood ? "this node has been removed from its swarm" : limit.reason() + aboutLimit;
    }

    /** Waits for the data of the connections whose output is shut down. */
    public void awaitClosed() {
        await(TcpSockets::isFinUnacknowledged);
    }

    /** Waits for the data that has been written so far, also to open sockets. */
    public void awaitWritten() {
        await(TcpConnection::isConnected);
    }

    /** Makes all further socket calls fail, and waits for the sockets that were closed during the earlier waits. */
    public void awaitLast() {
        stacks.forEach(SocketStack::markClosed);
        awaitClosed();
    }

    /** Waits briefly for the FINs of the connections whose data has arrived. */
    public void awaitFins() {
        if (stacks.isEmpty()) {
            return;
        }
        advance(0);
        Deadline deadline = stacks.getFirst().deadline(Duration.ofNanos(Math.min(FIN_TIMEOUT.toNanos(), remaining())));
        for (SocketStack stack : stacks) {
            for (TcpConnection each : stack.withTcp(TcpStack::connections)) {
                awaitWhile(
                        stack, () -> TcpSockets.isFinUnacknowledged(each) && each.unacknowledgedBytes() == 0, deadline);
            }
        }
    }

    private void await(Predicate<TcpConnection> selected) {
        advance(0);
        for (SocketStack stack : stacks) {
            locked(
                    stack,
                    () -> stack.tcp().connections().stream()
                            .filter(each -> each.unacknowledgedBytes() > 0 && selected.test(each))
                            .forEach(each -> backlogs.merge(each, new Backlog(stack, each), Drain::latest)));
        }
        for (List<Backlog> awaited = review(); !awaited.isEmpty() && remaining() > 0; awaited = review()) {
            reportLongStall(awaited);
            long length = Math.min(ROUND.toNanos(), remaining());
            Deadline round = stacks.getFirst().deadline(Duration.ofNanos(length));
            awaited.forEach(each -> awaitWhile(each.stack, each::isPending, round));
            advance(length - round.remaining());
        }
    }

    /** Keeps the known stall of a connection, unless more has been written to it. */
    private static Backlog latest(Backlog known, Backlog found) {
        return known.end == found.end ? known : found;
    }

    /** Updates the backlogs, and returns those that are still awaited. A stalled one returns to them if it advances. */
    private List<Backlog> review() {
        var awaited = new ArrayList<Backlog>();
        for (Backlog backlog : backlogs.values()) {
            locked(backlog.stack, backlog::review);
            if (backlog.state == State.AWAITED) {
                awaited.add(backlog);
            }
        }
        backlogs.values().removeIf(each -> each.state == State.ENDED);
        return awaited;
    }

    private void reportLongStall(List<Backlog> awaited) {
        if (!hasReportedStall) {
            List<Backlog> stalled = awaited.stream()
                    .filter(each -> elapsed - each.progressedAt >= NOTABLE_STALL.toNanos())
                    .toList();
            hasReportedStall = !stalled.isEmpty();
            sum(stalled)
                    .ifPresent(data -> onLongStall.accept("waiting to deliver " + data
                            + ", where the peer has read nothing for " + NOTABLE_STALL.toSeconds() + " s"));
        }
    }

    /** Returns the data that the waits have given up on, although its peers may be alive. */
    public Optional<Undelivered> undelivered() {
        var _ = review();
        return sum(backlogs.values().stream()
                .filter(each -> each.state != State.PEER_GONE)
                .toList());
    }

    /** Returns the data whose peers were gone, or about to end, before they had acknowledged it. */
    public Optional<Undelivered> undeliverable() {
        return sum(backlogs.values().stream()
                .filter(each -> each.state == State.PEER_GONE)
                .toList());
    }

    /** Resets the connections whose data has not arrived, so that no later drain waits for them. */
    public void resetRemaining() {
        var _ = review();
        backlogs.values().forEach(each -> locked(each.stack, each.connection::abort));
    }

    private static Optional<Undelivered> sum(List<Backlog> backlogs) {
        long bytes = backlogs.stream()
                .mapToLong(each -> each.end - each.acknowledged)
                .sum();
        return backlogs.stream()
                .findFirst()
                .map(first -> first.connection)
                .map(first ->
                        new Undelivered(backlogs.size(), bytes, first.remoteAddress() + " port " + first.remotePort()));
    }

    private long remaining() {
        return Math.max(0, NANOSECONDS.convert(limit.total()) - elapsed);
    }

    private void advance(long waitedNanos) {
        long reading = readClock();
        elapsed += Math.max(waitedNanos, reading - lastReading);
        lastReading = reading;
    }

    private long readClock() {
        return stacks.isEmpty() ? 0 : stacks.getFirst().now();
    }

    private static void awaitWhile(SocketStack stack, BooleanSupplier isPending, Deadline deadline) {
        locked(stack, () -> {
            while (isPending.getAsBoolean() && !stack.isDetached() && !deadline.isExpired()) {
                stack.awaitActivity(deadline);
            }
        });
    }

    private static void locked(SocketStack stack, Runnable action) {
        stack.lock();
        try {
            action.run();
        } finally {
            stack.unlock();
        }
    }
}
