package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Request;
import java.time.Clock;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Assigns sequence numbers to a node's requests, so that a retried request is applied only once. */
final class RequestSequence {
    private final Supplier<String> node;
    private final Clock clock;
    private final TreeSet<Long> inFlight = new TreeSet<>(); // guarded by this
    private long last;

    RequestSequence(String node, Clock clock) {
        this(() -> node, clock);
    }

    /** Creates the sequence of a node whose ID may change. */
    RequestSequence(Supplier<String> node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    /**
     * Creates a request with the next sequence number. Sequence numbers are timestamps in microseconds. They keep
     * increasing across restarts, because a node never sends requests fast enough to get ahead of the clock.
     */
    synchronized Request next(Command command) {
        last = Math.max(last + 1, TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        inFlight.add(last);
        return new Request(node.get(), last, inFlight.first(), clock.millis(), command);
    }

    /** Marks a request as no longer in flight, because it has completed or was abandoned. */
    synchronized void complete(Request request) {
        inFlight.remove(request.number());
    }
}
