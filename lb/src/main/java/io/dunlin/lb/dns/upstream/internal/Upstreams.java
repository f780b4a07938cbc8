package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.Question;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Queries upstream DNS servers in order until one responds. A slow server's response is still accepted while the next
 * server is queried. Each query has a random ID and source port, and a response is accepted only if its source, ID and
 * question match (RFC 5452 section 9.1). The rest of the message passes through unchanged in both directions, including
 * EDNS if the server supports it.
 *
 * <p>An unresponsive server is temporarily moved to the end of the list. A server is skipped if its address is one of
 * this node's gateway addresses, because querying it would cause a forwarding loop.
 *
 * <p>Thread-safe. {@link #ask} blocks the calling thread.
 */
public final class Upstreams {
    /** How long an unresponsive server is deprioritized, so that the other servers are tried first. */
    static final long PENALTY_NANOS = 10_000_000_000L;

    /** How long to wait for a server before also querying the next one. */
    static final long FAILOVER_DELAY_NANOS = 1_500_000_000L;

    private final Supplier<UpstreamConfig> configs;
    private final Predicate<IpAddress> isOwnGateway;
    private final Exchange exchange;
    private final RandomGenerator random;
    private final LongSupplier nanoClock;
    private final Map<InetSocketAddress, Long> unresponsiveUntil = new ConcurrentHashMap<>();

    /**
     * Creates a client for the upstream DNS servers.
     *
     * @param configs supplies the current configuration. It is called on the querying thread for each query, so the
     *     server list can change at run time
     * @param isOwnGateway tests whether an address is currently one of this node's gateway addresses
     * @param random a thread-safe, unpredictable source of query IDs
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public Upstreams(
            Supplier<UpstreamConfig> configs,
            Predicate<IpAddress> isOwnGateway,
            Exchange exchange,
            RandomGenerator random,
            LongSupplier nanoClock) {
        this.configs = Objects.requireNonNull(configs, "configs");
        this.isOwnGateway = Objects.requireNonNull(isOwnGateway, "isOwnGateway");
        this.exchange = Objects.requireNonNull(exchange, "exchange");
        this.random = Objects.requireNonNull(random, "random");
        this.nanoClock = Objects.requireNonNull(nanoClock, "nanoClock");
    }

    /**
     * Resolves a query, and blocks until it is answered or times out.
     *
     * @param query a complete DNS message with one question
     * @param isStream whether the query arrived over TCP, in which case no UDP size limit applies to the response
     * @return the response, or null if no server responded
     */
    public byte @Nullable [] ask(byte[] query, boolean isStream) {
        return ask(query, isStream, Long.MAX_VALUE);
    }

    /**
     * Like {@link #ask(byte[], boolean)}, with an overall time limit.
     *
     * @param maxNanos the maximum time to wait
     */
    byte @Nullable [] ask(byte[] query, boolean isStream, long maxNanos) {
        try (var race = new QueryRace(exchange, random, nanoClock, query, isStream)) {
            byte[] answer = run(race, configs.get(), isStream, maxNanos);
            race.responded().forEach(unresponsiveUntil::remove);
            race.unresponsive().forEach(server -> unresponsiveUntil.put(server, nanoClock.getAsLong() + PENALTY_NANOS));
            if (answer == null) {
                answer = race.errorResponse();
            }
            if (answer != null) {
                Question.restore(query, answer);
            }
            return answer;
        }
    }

    private byte @Nullable [] run(QueryRace race, UpstreamConfig config, boolean isStream, long maxNanos) {
        long begin = nanoClock.getAsLong();
        long timeout = Math.min(config.timeout().toNanos(), maxNanos);
        long failoverDelay = isStream ? timeout : Math.min(timeout, FAILOVER_DELAY_NANOS);
        for (int round = 0; round < config.rounds() && race.errorResponse() == null; round++) {
            for (InetSocketAddress server : inOrder(config)) {
                long left = maxNanos - (nanoClock.getAsLong() - begin);
                if (left > 0 && race.start(server, Math.min(timeout, left))) {
                    byte[] answer = race.await(Math.min(failoverDelay, left), server);
                    if (answer != null) {
                        return answer;
                    }
                }
            }
        }
        return race.await(timeout, null);
    }

    /** Returns the currently configured servers. */
    List<InetSocketAddress> servers() {
        return configs.get().servers();
    }

    LongSupplier nanoClock() {
        return nanoClock;
    }

    private boolean isUnresponsive(InetSocketAddress server, long now) {
        Long until = unresponsiveUntil.get(server);
        return until != null && now - until < 0;
    }

    private Iterable<InetSocketAddress> inOrder(UpstreamConfig config) {
        long now = nanoClock.getAsLong();
        var order = new ArrayList<InetSocketAddress>();
        int responsive = 0;
        for (InetSocketAddress server : config.servers()) {
            if (server.isUnresolved() || isOwnGateway.test(IpAddress.of(server.getAddress()))) {
                continue;
            }
            if (isUnresponsive(server, now)) {
                order.add(server);
            } else {
                order.add(responsive++, server);
            }
        }
        return order;
    }
}
