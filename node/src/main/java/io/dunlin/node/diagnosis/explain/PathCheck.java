package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.PathStatus;
import io.dunlin.node.nat.probes.SizeSearch;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of probing the path to a node.
 *
 * @param path the path, or null if the node is unknown
 * @param isAnswered whether the node has responded to a probe
 * @param sent the size of the largest packet that the data path sends on it, in bytes, or 0 if sizes were not probed
 * @param arrived the size of the largest probe that has arrived, or 0 if only unpadded ones have
 */
record PathCheck(@Nullable PathStatus path, boolean isAnswered, int sent, int arrived) {
    private static final int ROUNDS = 5;
    private static final Duration ROUND = Duration.ofMillis(500);
    /** Larger MTUs occur only inside a host, and the prober does not test them either. */
    private static final int MAX_PROBE = 9000;
    /** Large probes count as lost only if this many small ones from the same rounds have arrived. */
    private static final int MIN_WITNESSES = 3;

    private record Probe(int size, CompletableFuture<Duration> roundTrip) {}

    /**
     * Probes a path with the workload's largest packet and with a small one. If only the small one arrives, it also
     * tries the common MTUs.
     */
    static PathCheck run(NodeView node, String peer, int maxPacket) throws InterruptedException {
        var probes = new ArrayList<Probe>();
        try {
            PathStatus path = null;
            int size = 0;
            for (int round = 0; round < ROUNDS; round++) {
                path = node.path(peer).orElse(null);
                if (path == null || path.kind() != PathStatus.Kind.DIRECT) {
                    Optional<PathStatus> answered = node.ping(peer, ROUND.multipliedBy(ROUNDS - round));
                    return new PathCheck(answered.orElse(path), answered.isPresent(), 0, 0);
                }
                size = Math.min(Math.min(maxPacket, MAX_PROBE), node.paths().pathMtu(peer));
                var large = new Probe(size, node.paths().probe(peer, size));
                probes.add(large);
                if (answered(probes).findAny().isPresent()) {
                    SizeSearch.commonMtusBelow(size)
                            .forEach(each ->
                                    probes.add(new Probe(each, node.paths().probe(peer, each))));
                }
                probes.add(new Probe(0, node.paths().probe(peer, 0)));
                Futures.awaitUpTo(large.roundTrip(), ROUND);
                if (largest(probes) >= size) {
                    break;
                }
            }
            return conclude(Objects.requireNonNull(path), size, probes);
        } finally {
            probes.forEach(probe -> probe.roundTrip().cancel(false));
        }
    }

    private static PathCheck conclude(PathStatus path, int size, List<Probe> probes) {
        Duration fastest = answered(probes)
                .map(probe -> probe.roundTrip().join())
                .min(Comparator.naturalOrder())
                .orElse(null);
        int arrived = largest(probes);
        boolean isSizeKnown = arrived >= size
                || answered(probes).filter(probe -> probe.size() == 0).count() >= MIN_WITNESSES;
        var timed = new PathStatus(path.peer(), path.kind(), null, path.address(), fastest);
        return new PathCheck(timed, fastest != null, isSizeKnown ? size : 0, arrived);
    }

    private static Stream<Probe> answered(List<Probe> probes) {
        return probes.stream().filter(probe -> probe.roundTrip().isDone());
    }

    private static int largest(List<Probe> probes) {
        return answered(probes).mapToInt(Probe::size).max().orElse(0);
    }

    /** Returns whether the path drops packets that the data path sends. */
    boolean isTooNarrow() {
        return arrived < sent;
    }

    /** Returns whether the data path has adapted to a path MTU below the workload's packet size. */
    boolean isReduced(int maxPacket) {
        return sent != 0 && sent < Math.min(maxPacket, MAX_PROBE);
    }

    /** Returns whether the traffic takes a relay or a TCP link, for lack of a UDP path between the two nodes. */
    boolean isDetour() {
        return path != null && (path.kind() == PathStatus.Kind.RELAYED || path.kind() == PathStatus.Kind.LINK);
    }

    /** Returns the underlay address and port of the first hop. */
    String firstHop() {
        InetSocketAddress address = path == null ? null : path.address();
        return address == null ? "unknown address" : HostPort.text(address);
    }

    /** Describes a path that works. */
    String describe() {
        PathStatus known = Objects.requireNonNull(path);
        String route = switch (known.kind()) {
            case DIRECT -> "direct (" + firstHop() + ")";
            case PUNCHED -> "punched through NAT (" + firstHop() + ")";
            case RELAYED -> "relayed by " + known.relay();
            case LINK -> "over a TCP link, because no UDP path is open";
            case NONE -> "no path";
        };
        Duration time = known.roundTrip();
        return "to node " + known.peer() + ": " + route
                + (time == null ? "" : String.format(Locale.ROOT, ", %.1f ms", time.toNanos() / 1e6))
                + (sent == 0 ? "; MTU not checked" : "; packets of " + sent + " bytes arrive");
    }
}
