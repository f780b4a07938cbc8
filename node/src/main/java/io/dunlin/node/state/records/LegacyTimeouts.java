package io.dunlin.node.state.records;

import io.dunlin.lb.FlowTimeouts;
import java.time.Duration;

/**
 * Keeps the wire encoding of the default flow timeouts compatible with the first release, which had different defaults.
 * A node announces an existing service only if the node's timeouts match the service's timeouts. The defaults must
 * therefore have the same encoding in every release. To achieve this, the encoder swaps the current defaults with the
 * first release's defaults, and the decoder swaps them back.
 */
final class LegacyTimeouts {
    private static final Duration HALF_CLOSED = Duration.ofMinutes(2);
    private static final Duration ECHO = Duration.ofSeconds(30);

    private LegacyTimeouts() {}

    /** Replaces each timeout that equals the current default with the first release's default, and vice versa. */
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
