package io.dunlin.lb.dns.upstream;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The upstream DNS servers and limits for resolving external names. Immutable; the methods that change a setting return
 * a copy.
 *
 * @param servers the servers, in query order; if empty, external names fail to resolve
 * @param timeout the timeout per server, from 100 ms to 30 s. After 1.5 s the next server is queried in parallel, so a
 *     long timeout matters only if no server responds. For comparison, a workload's C library resolver retries after 5
 *     s by default
 * @param rounds the number of times the server list is tried before a query fails, from 1 to 5
 * @param maxInFlight the maximum number of concurrent queries, from 1 to 65,536. A query uses up to three sockets, one
 *     for each server that it is waiting for
 * @param maxPerAsker the maximum number of concurrent queries per client, so that one client cannot starve the others
 */
public record UpstreamConfig(
        List<InetSocketAddress> servers, Duration timeout, int rounds, int maxInFlight, int maxPerAsker) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final int DEFAULT_ROUNDS = 1;
    private static final int DEFAULT_IN_FLIGHT = 1024;
    private static final int DEFAULT_PER_ASKER = 256;
    private static final int PORT = 53;

    public UpstreamConfig {
        servers = List.copyOf(servers);
        if (timeout.compareTo(Duration.ofMillis(100)) < 0 || timeout.compareTo(Duration.ofSeconds(30)) > 0) {
            throw new IllegalArgumentException("invalid upstream timeout " + timeout + ": expected 100 ms to 30 s");
        }
        if (rounds < 1 || rounds > 5) {
            throw new IllegalArgumentException("invalid number of upstream attempts " + rounds + ": expected 1 to 5");
        }
        if (maxInFlight < 1 || maxInFlight > 65_536) {
            throw new IllegalArgumentException(
                    "invalid limit of " + maxInFlight + " queries in flight: expected 1 to 65536");
        }
        if (maxPerAsker < 1 || maxPerAsker > maxInFlight) {
            throw new IllegalArgumentException("invalid limit of " + maxPerAsker
                    + " queries in flight per client: expected 1 to " + maxInFlight + ", the total limit");
        }
    }

    /** Returns a configuration with the given servers on port 53 and the default limits. */
    public static UpstreamConfig of(List<IpAddress> servers) {
        return new UpstreamConfig(
                servers.stream()
                        .map(server -> new InetSocketAddress(server.toInetAddress(), PORT))
                        .toList(),
                DEFAULT_TIMEOUT,
                DEFAULT_ROUNDS,
                DEFAULT_IN_FLIGHT,
                DEFAULT_PER_ASKER);
    }

    /** Returns a copy with the given server addresses and ports. */
    public UpstreamConfig servers(List<InetSocketAddress> servers) {
        return new UpstreamConfig(servers, timeout, rounds, maxInFlight, maxPerAsker);
    }

    public UpstreamConfig timeout(Duration timeout) {
        return new UpstreamConfig(servers, timeout, rounds, maxInFlight, maxPerAsker);
    }

    public UpstreamConfig rounds(int rounds) {
        return new UpstreamConfig(servers, timeout, rounds, maxInFlight, maxPerAsker);
    }

    /**
     * Returns a copy with other limits on concurrent queries.
     *
     * @param most the maximum for all clients together
     * @param perAsker the maximum for each client
     */
    public UpstreamConfig inFlight(int most, int perAsker) {
        return new UpstreamConfig(servers, timeout, rounds, most, perAsker);
    }
}
