package io.dunlin.lb;

import java.time.Duration;
import java.util.Objects;

/**
 * The idle timeouts after which the flows of a service expire. Longer timeouts preserve idle connections that send no
 * keepalives, at the cost of 64 bytes in the flow table for each connection that died without closing.
 *
 * @param established the timeout of an established TCP connection. Hosts send keepalives after two hours by default
 *     (RFC 9293 section 3.8.4), so with the default timeout a connection that uses keepalives never expires
 * @param opening the timeout of a TCP connection with an incomplete handshake. A SYN is retransmitted after 1, 2, 4 and
 *     8 seconds
 * @param halfClosed the timeout of a TCP connection that one side has closed. The other side may take a long time to
 *     respond, so RFC 5382 section 5 treats the connection as established
 * @param closed the timeout of a TCP connection that was closed by both sides or reset, which allows for
 *     retransmissions
 * @param udp the timeout of a UDP flow; the default follows RFC 4787 (REQ-5)
 * @param echo the timeout of an ICMP echo flow; RFC 5508 (REQ-2) requires at least one minute
 */
public record FlowTimeouts(
        Duration established, Duration opening, Duration halfClosed, Duration closed, Duration udp, Duration echo) {
    // The bounds must be initialized before DEFAULT, which is validated against them.
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);
    // Timeouts must stay well below seven weeks, which is when the 32-bit flow timestamps wrap around.
    private static final Duration MAX_TIMEOUT = Duration.ofDays(7);

    /**
     * The default TCP keepalive time of two hours, plus five minutes for the probes to be answered. RFC 5382 (REQ-5)
     * requires a margin of at least four minutes.
     */
    private static final Duration PAST_KEEPALIVE = Duration.ofHours(2).plusMinutes(5);

    /**
     * The default timeouts: 2 hours and 5 minutes for established and half-closed TCP connections, 30 seconds for
     * opening ones, 10 seconds for closed ones, 5 minutes for UDP, and 1 minute for ICMP echo.
     */
    public static final FlowTimeouts DEFAULT = new FlowTimeouts(
            PAST_KEEPALIVE,
            Duration.ofSeconds(30),
            PAST_KEEPALIVE,
            Duration.ofSeconds(10),
            Duration.ofMinutes(5),
            Duration.ofSeconds(60));

    public FlowTimeouts {
        check("established", established);
        check("opening", opening);
        check("half-closed", halfClosed);
        check("closed", closed);
        check("UDP", udp);
        check("echo", echo);
    }

    private static void check(String what, Duration timeout) {
        Objects.requireNonNull(timeout);
        if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException("invalid timeout " + timeout + " for " + what + " flows: expected "
                    + MIN_TIMEOUT + " to " + MAX_TIMEOUT);
        }
    }

    boolean hasTcpDefaults() {
        return established.equals(DEFAULT.established)
                && opening.equals(DEFAULT.opening)
                && halfClosed.equals(DEFAULT.halfClosed);
    }

    public FlowTimeouts established(Duration timeout) {
        return new FlowTimeouts(timeout, opening, halfClosed, closed, udp, echo);
    }

    public FlowTimeouts halfClosed(Duration timeout) {
        return new FlowTimeouts(established, opening, timeout, closed, udp, echo);
    }

    public FlowTimeouts udp(Duration timeout) {
        return new FlowTimeouts(established, opening, halfClosed, closed, timeout, echo);
    }
}
