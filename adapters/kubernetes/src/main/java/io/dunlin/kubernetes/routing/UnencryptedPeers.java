package io.dunlin.kubernetes.routing;

import io.dunlin.kubernetes.ClusterView;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The peers with which this pod has exchanged clear text. Beyond a limit, the one that was seen longest ago is dropped, but faults last. Thread-safe. */
public final class UnencryptedPeers {
    /** How long a fault between two members counts as a problem after it has ended. */
    public static final Duration FAULT_LIFETIME = Duration.ofMinutes(5);

    static final int MAX_PEERS = 256;

    /** Which side has begun the traffic. */
    public enum Direction {
        TO,
        FROM
    }

    /**
     * One peer's clear text for one reason.
     *
     * @param peer its name if the cluster's view had one, or else its address
     * @param port the server's port in the latest case
     * @param count the number of connections, or of datagrams
     */
    public record Entry(
            String direction,
            String peer,
            String address,
            int port,
            String reason,
            String detail,
            String remedy,
            long count,
            long secondsAgo) {
        /** Returns a sentence for the log and the status. */
        public String describe() {
            return direction + " " + peer + (peer.equals(address) ? "" : " (" + address + ")") + " on port " + port
                    + ", because " + detail + ": " + remedy;
        }
    }

    /**
     * A connection or a datagram in clear text.
     *
     * @param port the server's port
     * @param isFault whether both ends are labeled JVMs, so that their operator should hear of it
     */
    public record Sighting(
            Direction direction, InetAddress address, int port, Reason reason, String detail, boolean isFault) {}

    private record Key(Direction direction, InetAddress address, Reason reason) {}

    private static final class Seen {
        private Optional<String> name = Optional.empty();
        private Sighting latest;
        private long count;
        private long at;
        private @Nullable Sighting fault;
        private long faultAt;

        Seen(Sighting first) {
            this.latest = first;
        }
    }

    private final Supplier<ClusterView> view;
    private final LongSupplier nanoClock;
    private final Consumer<String> warnings;

    // Guarded by this.
    private final Map<Key, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);
    private final Set<Reason> reported = EnumSet.noneOf(Reason.class);

    /**
     * Creates an empty list.
     *
     * @param warnings receives the first fault of each reason
     */
    public UnencryptedPeers(Supplier<ClusterView> view, LongSupplier nanoClock, Consumer<String> warnings) {
        this.view = view;
        this.nanoClock = nanoClock;
        this.warnings = warnings;
    }

    /** Records a new connection or a datagram. */
    public void add(Sighting sighting) {
        record(sighting, 1);
    }

    /** Records that a connection is still open. */
    public void renew(Sighting sighting) {
        record(sighting, 0);
    }

    private void record(Sighting sighting, int count) {
        Entry first = null;
        synchronized (this) {
            var key = new Key(sighting.direction(), sighting.address(), sighting.reason());
            Seen entry = seen.computeIfAbsent(key, _ -> new Seen(sighting));
            entry.name = view.get().nameOf(sighting.address()).or(() -> entry.name);
            entry.latest = sighting;
            entry.count = Math.max(1, entry.count + count);
            entry.at = nanoClock.getAsLong();
            if (sighting.isFault()) {
                entry.fault = sighting;
                entry.faultAt = entry.at;
                first = reported.add(sighting.reason()) ? entry(entry, sighting, entry.at) : null;
            }
            if (seen.size() > MAX_PEERS) {
                evict();
            }
        }
        if (first != null) {
            warnings.accept("traffic is not encrypted " + first.describe());
        }
    }

    /** Outsiders must not be able to displace a fault. */
    private void evict() {
        Seen oldest = seen.values().stream()
                .filter(each -> !isFault(each))
                .findFirst()
                .orElseGet(() -> seen.values().iterator().next());
        seen.values().remove(oldest);
    }

    private boolean isFault(Seen entry) {
        return entry.fault != null && nanoClock.getAsLong() - entry.faultAt <= FAULT_LIFETIME.toNanos();
    }

    /** Returns the entries, the latest first. */
    public synchronized List<Entry> entries() {
        return seen.values().stream()
                .map(each -> entry(each, each.latest, each.at))
                .toList()
                .reversed();
    }

    /** Returns the recent faults, the latest first. */
    public synchronized List<Entry> faults() {
        return seen.values().stream()
                .filter(this::isFault)
                .map(each -> entry(each, Objects.requireNonNull(each.fault), each.faultAt))
                .toList()
                .reversed();
    }

    private Entry entry(Seen value, Sighting sighting, long at) {
        String address = sighting.address().getHostAddress();
        return new Entry(
                sighting.direction().name().toLowerCase(Locale.ROOT),
                value.name.orElse(address),
                address,
                sighting.port(),
                sighting.reason().key(),
                sighting.detail(),
                sighting.reason().remedy(),
                value.count,
                TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - at));
    }
}
