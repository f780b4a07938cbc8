package io.dunlin.node;

import io.dunlin.common.text.Excerpt;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The health check of a service's backends. The node that hosts a backend probes the endpoint's first address from
 * inside the endpoint's own namespace. Immutable; each setter returns a modified copy.
 *
 * <p>With or without a health check, a backend is healthy as soon as its endpoint is attached. The first probe is sent
 * immediately, and the backend becomes unhealthy if that probe fails. A backend that stops responding later is detected
 * within {@code retries} × {@code interval} + {@code timeout}. Shorter intervals detect failures sooner, at the cost of
 * a packet or two per probe. One successful probe makes the backend healthy again.
 *
 * @param kind the type of probe
 * @param port the port to probe, 1 to 65535
 * @param interval the time from the start of one probe to the start of the next, 100 ms to 1 hour
 * @param timeout how long to wait for a response, 10 ms to 1 minute, and no longer than the interval
 * @param retries the number of consecutive failed probes that make a backend unhealthy, 1 to 100. One failure is enough
 *     for a backend that has never responded
 */
public record HealthCheck(Kind kind, int port, Duration interval, Duration timeout, int retries) {
    /**
     * The default probe interval. It is shorter than Docker's default because probes are cheaper: a probe only sends a
     * packet, whereas a Docker health check starts a process.
     */
    public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);

    /** The default time to wait for a response. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);
    /** The default number of consecutive failures that make a backend unhealthy. */
    public static final int DEFAULT_RETRIES = 3;

    private static final Pattern SYNTAX = Pattern.compile("(tcp|udp):(\\d{1,5})");

    private static final int MAX_PORT = 65_535;
    private static final int MAX_RETRIES = 100;
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    /** The type of probe. */
    public enum Kind {
        /** Succeeds if the backend accepts a TCP connection, which is then closed immediately. */
        TCP_CONNECT,
        /** Succeeds if the backend responds to a UDP datagram, with an echo (RFC 862) or any other datagram. */
        UDP_ECHO
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public HealthCheck {
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("invalid health check port " + port + ": expected 1 to " + MAX_PORT);
        }
        if (retries < 1 || retries > MAX_RETRIES) {
            throw new IllegalArgumentException(
                    "invalid health check retries " + retries + ": expected 1 to " + MAX_RETRIES);
        }
        check("interval", interval, MIN_INTERVAL, MAX_INTERVAL);
        check("timeout", timeout, MIN_TIMEOUT, MAX_TIMEOUT);
        if (timeout.compareTo(interval) > 0) {
            throw new IllegalArgumentException("health check timeout " + timeout + " exceeds the interval " + interval
                    + ": use a shorter timeout or a longer interval");
        }
        interval = Duration.ofMillis(interval.toMillis());
        timeout = Duration.ofMillis(timeout.toMillis());
    }

    private static void check(String what, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "invalid health check " + what + " " + value + ": expected " + min + " to " + max);
        }
    }

    /** Returns a TCP connect check with the default interval, timeout and retries. */
    public static HealthCheck tcp(int port) {
        return new HealthCheck(Kind.TCP_CONNECT, port, DEFAULT_INTERVAL, DEFAULT_TIMEOUT, DEFAULT_RETRIES);
    }

    /** Returns a UDP echo check with the default interval, timeout and retries. */
    public static HealthCheck udp(int port) {
        return new HealthCheck(Kind.UDP_ECHO, port, DEFAULT_INTERVAL, DEFAULT_TIMEOUT, DEFAULT_RETRIES);
    }

    /**
     * Parses a health check such as {@code tcp:8080} or {@code udp:53}, with the default interval, timeout and retries.
     *
     * @throws IllegalArgumentException if the string is not a valid health check
     */
    public static HealthCheck parse(String text) {
        Matcher matcher = SYNTAX.matcher(text.toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "invalid health check \"" + Excerpt.of(text) + "\": expected tcp:PORT or udp:PORT");
        }
        int port = Integer.parseInt(matcher.group(2));
        return matcher.group(1).equals("tcp") ? tcp(port) : udp(port);
    }

    /**
     * Returns the string representation of the protocol and port, such as {@code tcp:8080}, which can be passed to
     * {@link #parse}.
     */
    public String text() {
        return switch (kind) {
            case TCP_CONNECT -> "tcp:" + port;
            case UDP_ECHO -> "udp:" + port;
        };
    }

    /** Returns a human-readable description, such as {@code tcp:8080 every 5000 ms, timeout 2000 ms, 3 retries}. */
    @Override
    public String toString() {
        return text() + " every " + interval.toMillis() + " ms, timeout " + timeout.toMillis() + " ms, " + retries
                + (retries == 1 ? " retry" : " retries");
    }

    /** Sets the probe interval. If the timeout exceeds the new interval, the timeout is reduced to match. */
    public HealthCheck interval(Duration interval) {
        return new HealthCheck(kind, port, interval, timeout.compareTo(interval) > 0 ? interval : timeout, retries);
    }

    /** Sets the probe timeout, which must not exceed the interval. */
    public HealthCheck timeout(Duration timeout) {
        return new HealthCheck(kind, port, interval, timeout, retries);
    }

    /** Sets the number of consecutive failures that make a backend unhealthy. */
    public HealthCheck retries(int retries) {
        return new HealthCheck(kind, port, interval, timeout, retries);
    }
}
