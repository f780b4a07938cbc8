package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Request;
import java.time.Clock;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Numbers a node's requests, so that a retried request takes effect only once. */
final class RequestSequence {
    private final String node;
    private final Clock clock;
    private final TreeSet<Long> inFlight = new TreeSet<>(); // guarded by this
    private long last;

    RequestSequence(String node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    /**
     * Creates a request. Its number is a timestamp in microseconds, so it exceeds all earlier ones even across
     * restarts: no node sends a request every microsecond.
     */
    synchronized Request next(Command command) {
        last = Math.max(last + 1, TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        inFlight.add(last);
        return new Request(node, last, inFlight.first(), clock.millis(), command);
    }

    /** Marks a request as answered or abandoned. */
    synchronized void complete(Request request) {
        inFlight.remove(request.number());
    }
}
