package io.dunlin.node.records;

import io.dunlin.lb.FlowTimeouts;
import java.time.Duration;

/**
 * Keeps the default flow timeouts compatible with the first release. Nodes compare a service's timeouts before they
 * join in announcing it, so the defaults of all releases must be equal on the wire. The current defaults are therefore
 * encoded as the first release's values and vice versa, and decoding swaps them back.
 */
final class ReleasedTimeouts {
    private static final Duration HALF_CLOSED = Duration.ofMinutes(2);
    private static final Duration ECHO = Duration.ofSeconds(30);

    private ReleasedTimeouts() {}

    /** Swaps the current defaults with those of the first release. */
    static FlowTimeouts swap(FlowTimeouts timeouts) {
        return new FlowTimeouts(
                timeouts.established(),
                timeouts.opening(),
                swap(timeouts.halfClosed(), HALF_CLOSED, FlowTimeouts.DEFAULT.halfClosed()),
                timeouts.closed(),
                timeouts.udp(),
                swap(timeouts.echo(), ECHO, FlowTimeouts.DEFAULT.echo()));
    }

    private static Duration swap(Duration timeout, Duration released, Duration current) {
        if (timeout.equals(released)) {
            return current;
        }
        return timeout.equals(current) ? released : timeout;
    }
}
