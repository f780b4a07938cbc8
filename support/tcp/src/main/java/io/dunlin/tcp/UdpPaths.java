package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A path MTU cache for UDP (RFC 1191, RFC 8201). It records the destinations whose path MTU is lower than the network's
 * MTU, so that datagrams to those destinations are fragmented accordingly. Not thread-safe.
 */
final class UdpPaths {
    private static final int MAX_PATHS = 1024;

    /** The lifetime of a cached path MTU, after which the network's full MTU is tried again (RFC 1191 section 6.3). */
    private static final long LIFETIME = TimeUnit.MINUTES.toNanos(10);

    /** The minimum path MTU for IPv4, equal to Linux's min_pmtu. */
    private static final int MIN_IPV4_MTU = 552;

    private static final int MIN_IPV6_MTU = 1280;

    /** The path MTU to a destination, and the IP fragmenter for that MTU. */
    record Path(int mtu, Fragmenter fragmenter, long learnedNanos) {}

    private final RandomGenerator random;
    private final Path full;

    /**
     * The cached path MTUs that are below the network's MTU, keyed by destination and ordered from oldest to newest.
     */
    private final SequencedMap<IpAddress, Path> reducedPaths = new LinkedHashMap<>();

    UdpPaths(int mtu, RandomGenerator random) {
        this.random = random;
        this.full = new Path(mtu, new Fragmenter(mtu, random.nextInt()), 0);
    }

    Path to(IpAddress destination) {
        return reducedPaths.isEmpty() ? full : reducedPaths.getOrDefault(destination, full);
    }

    /** Records the path MTU reported by an ICMP error. A report that would increase the path MTU is ignored. */
    void learn(IpAddress destination, int reported, long nowNanos) {
        int mtu = Math.max(reported, destination.isIpv4() ? MIN_IPV4_MTU : MIN_IPV6_MTU);
        if (mtu < to(destination).mtu()) {
            reducedPaths.putLast(destination, new Path(mtu, new Fragmenter(mtu, random.nextInt()), nowNanos));
            if (reducedPaths.size() > MAX_PATHS) {
                reducedPaths.pollFirstEntry();
            }
        }
    }

    void expire(long nowNanos) {
        while (!reducedPaths.isEmpty()
                && nowNanos - reducedPaths.firstEntry().getValue().learnedNanos() > LIFETIME) {
            reducedPaths.pollFirstEntry();
        }
    }
}
