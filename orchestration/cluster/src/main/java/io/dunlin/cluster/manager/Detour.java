package io.dunlin.cluster.manager;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides when a worker that reaches no manager tries a tunnel through another member. Without one, it would miss the
 * next gossip key, and then lose its traffic and its tasks. The attempts are rare, because the more likely cause is
 * that the managers are down. Thread-safe.
 */
final class Detour {
    /** The time between searches for a detour or, while one is in use, for a direct connection. */
    static final Duration SEARCH_INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_CANDIDATES = 3;

    private final Host host;
    private final Consumer<InetSocketAddress> onCandidate;
    private volatile Supplier<List<InetSocketAddress>> members = List::of;

    // Guarded by this.
    private Optional<InetSocketAddress> current = Optional.empty();
    private boolean isNeeded;
    private long nextSearch;

    /** @param onCandidate receives each member before it is dialed */
    Detour(Host host, Consumer<InetSocketAddress> onCandidate) {
        this.host = host;
        this.onCandidate = onCandidate;
    }

    void setMembers(Supplier<List<InetSocketAddress>> source) {
        members = source;
    }

    List<InetSocketAddress> members() {
        return members.get();
    }

    synchronized Optional<InetSocketAddress> current() {
        return current;
    }

    synchronized void use(InetSocketAddress member) {
        current = Optional.of(member);
    }

    synchronized void onFailed() {
        current = Optional.empty();
    }

    synchronized void onDirectResponse() {
        current = Optional.empty();
        isNeeded = false;
    }

    /** Returns true once per interval, but not at the start of an outage, which may be only a leader election. */
    synchronized boolean takeSearch() {
        boolean isDue = isNeeded && host.isExpired(nextSearch);
        if (isDue || !isNeeded) {
            nextSearch = host.deadline(SEARCH_INTERVAL);
        }
        isNeeded = true;
        return isDue;
    }

    /** Returns a few random members to try. */
    List<InetSocketAddress> candidates() {
        var all = new ArrayList<>(members.get());
        Collections.shuffle(all, host.random());
        List<InetSocketAddress> few = all.stream().limit(MAX_CANDIDATES).toList();
        few.forEach(onCandidate);
        return few;
    }
}
