package io.dunlin.lb;

import java.time.Duration;

/**
 * The clock for flow timestamps: 32-bit ticks of 2^20 ns, about one millisecond each. It wraps after seven weeks, so
 * only differences are meaningful. All timeouts are much shorter than that.
 */
final class FlowClock {
    private static final int SHIFT = 20;

    private FlowClock() {}

    static int ticks(long nanos) {
        return (int) (nanos >> SHIFT);
    }

    static int ticks(Duration duration) {
        return (int) (duration.toNanos() >> SHIFT);
    }

    /** The values of {@link FlowTimeouts}, converted to ticks. */
    record Timeouts(int established, int opening, int halfClosed, int closed, int udp, int echo) {
        /** The default timeouts. Nearly all services share this instance, so it stays in the CPU cache. */
        private static final Timeouts DEFAULT = convert(FlowTimeouts.DEFAULT);

        static Timeouts of(FlowTimeouts timeouts) {
            return timeouts.equals(FlowTimeouts.DEFAULT) ? DEFAULT : convert(timeouts);
        }

        private static Timeouts convert(FlowTimeouts timeouts) {
            return new Timeouts(
                    ticks(timeouts.established()),
                    ticks(timeouts.opening()),
                    ticks(timeouts.halfClosed()),
                    ticks(timeouts.closed()),
                    ticks(timeouts.udp()),
                    ticks(timeouts.echo()));
        }
    }
}
