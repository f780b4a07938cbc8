package io.dunlin.kubernetes.routing;

import io.dunlin.kubernetes.ClusterView;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The peers with which this pod has exchanged clear text. Beyond a limit, the one that was seen longest ago is dropped. Thread-safe. */
public final class UnencryptedPeers {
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

    private record Key(Direction direction, InetAddress address, Reason reason) {}

    private static final class Seen {
        private Optional<String> name = Optional.empty();
        private String detail = "";
        private int port;
        private long count;
        private long at;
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
     * @param warnings receives the first case of each reason that {@linkplain Reason#isFault is a fault}
     */
    public UnencryptedPeers(Supplier<ClusterView> view, LongSupplier nanoClock, Consumer<String> warnings) {
        this.view = view;
        this.nanoClock = nanoClock;
        this.warnings = warnings;
    }

    public void add(Direction direction, InetAddress address, int port, Reason reason, String detail) {
        Entry first = null;
        synchronized (this) {
            var key = new Key(direction, address, reason);
            Seen entry = seen.computeIfAbsent(key, _ -> new Seen());
            entry.name = view.get().nameOf(address).or(() -> entry.name);
            entry.detail = detail;
            entry.port = port;
            entry.count++;
            entry.at = nanoClock.getAsLong();
            if (seen.size() > MAX_PEERS) {
                seen.remove(seen.keySet().iterator().next());
            }
            if (reason.isFault() && reported.add(reason)) {
                first = entry(key, entry);
            }
        }
        if (first != null) {
            warnings.accept("traffic is not encrypted " + first.describe());
        }
    }

    /** Returns the entries, the latest first. */
    public synchronized List<Entry> entries() {
        var entries = new ArrayList<Entry>();
        seen.forEach((key, value) -> entries.add(entry(key, value)));
        Collections.reverse(entries);
        return entries;
    }

    /** Returns the {@linkplain Reason#isFault faults} that have occurred within the given time. */
    public synchronized List<Entry> faults(Duration within) {
        long now = nanoClock.getAsLong();
        return seen.entrySet().stream()
                .filter(each -> each.getKey().reason().isFault() && now - each.getValue().at <= within.toNanos())
                .map(each -> entry(each.getKey(), each.getValue()))
                .toList();
    }

    private Entry entry(Key key, Seen value) {
        String address = key.address().getHostAddress();
        return new Entry(
                key.direction().name().toLowerCase(Locale.ROOT),
                value.name.orElse(address),
                address,
                value.port,
                key.reason().key(),
                value.detail,
                key.reason().remedy(),
                value.count,
                TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - value.at));
    }
}
