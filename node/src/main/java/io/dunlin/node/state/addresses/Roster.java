package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Host;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The hosts that a node knows, and since when each has been silent. A host is <em>missing</em> while gossip lists it as failed
 * or left, or after it has ignored a question for {@link AddressTimes#responseTimeout}. It stays listed, because its share
 * may still be in use, until it retires, is reclaimed, or has been silent for {@code reclaimAfter}.
 *
 * <p>Each start of a host is an <em>incarnation</em>, whose number exceeds those of its earlier ones. A retirement applies to
 * one incarnation, so a host that starts again is listed again. Not thread-safe.
 */
final class Roster {
    /** The most hosts that are listed although they are missing or have retired. Those silent for longest go first. */
    static final int MAX_SILENT = 1024;

    private final String self;
    private final AddressTimes times;
    private final RunningClock clock;
    private final StoredState store;
    private final Map<String, Peer> peers = new TreeMap<>();
    private final Set<String> retired = ConcurrentHashMap.newKeySet();

    /** Counts the events after which a share may overlap another's: a start, a pause, and the return of a missing host. */
    private long epoch = 1;

    /** The last epoch that concerned all hosts. */
    private long epochOfAll = 1;

    private long digest;

    final class Peer {
        final String name;
        long incarnation;

        /** Whether a question has shown that its list differs, as after a lost retirement. */
        boolean mayKnowMore;

        private boolean isRetired;
        private long silentSince;
        private boolean isHeard;
        private boolean hasFailed;
        private long returnedIn;

        /** The incarnation in the host's row, or 0 while gossip does not show one. */
        private long rowIncarnation;

        private Peer(String name) {
            this.name = name;
        }

        long silence() {
            return Math.max(0, now - silentSince);
        }

        boolean isMissing() {
            return !isRetired && (hasFailed || silence() >= times.responseTimeout());
        }

        boolean isLive() {
            return !isRetired && !isMissing();
        }

        /** Returns whether a question may reach the host, even if nothing waits for its answer. */
        boolean isWorthAsking() {
            return isLive() || (!isRetired && rowIncarnation != 0);
        }

        /** Returns whether gossip shows a host that has yet to answer, or that must learn what others list for it. */
        boolean needsReminder() {
            return rowIncarnation != 0 && (silence() > 0 || mayKnowMore || isOutdated());
        }

        boolean isOutdated() {
            return isRetired || rowIncarnation < incarnation;
        }

        /** Returns the last epoch in which answers of this host became outdated. */
        long epoch() {
            return Math.max(returnedIn, epochOfAll);
        }

        void onAsked() {
            silentSince = Math.min(silentSince, now);
        }

        private void onHeard() {
            if (isMissing()) {
                returnedIn = ++epoch;
                digest = 0;
            }
            isHeard = true;
            hasFailed = false;
            silentSince = AddressTimes.NEVER;
        }
    }

    /** The time of the last {@link #update}, so that one decision sees each host in one state. */
    private long now;

    Roster(String self, AddressTimes times, RunningClock clock, StoredState store, List<Host> stored) {
        this.self = self;
        this.times = times;
        this.clock = clock;
        this.store = store;
        clock.onPause(this::distrustAll);
        stored.forEach(this::merge);
    }

    /** Reads the clock. Call this before each decision. */
    long update() {
        now = clock.now();
        return now;
    }

    Collection<Peer> peers() {
        return peers.values();
    }

    @Nullable
    Peer peer(String name) {
        return peers.get(name);
    }

    boolean isLive(String name) {
        Peer peer = peers.get(name);
        return peer != null && peer.isLive();
    }

    List<Peer> missing() {
        return peers.values().stream().filter(Peer::isMissing).toList();
    }

    /** Thread-safe. */
    boolean hasRetired(String name) {
        return retired.contains(name);
    }

    long epoch() {
        return epoch;
    }

    /** Outdates all answers, because other hosts may have taken this one for missing. */
    void distrustAll() {
        epochOfAll = ++epoch;
    }

    /** Applies the incarnations that gossip shows, by host. */
    void onRows(Map<String, Long> incarnations) {
        incarnations.forEach((name, incarnation) -> merge(new Host(name, incarnation, false, 0)));
        for (Peer peer : peers.values()) {
            long incarnation = incarnations.getOrDefault(peer.name, 0L);
            if (incarnation == 0 && peer.rowIncarnation == peer.incarnation && peer.incarnation != 0) {
                peer.hasFailed = true;
                peer.onAsked();
            } else if (incarnation != peer.rowIncarnation && incarnation == peer.incarnation && !peer.isRetired) {
                peer.onHeard();
            }
            peer.rowIncarnation = incarnation;
        }
    }

    /** Notes a message from a host. Returns false if it comes from an incarnation that is outdated or has retired. */
    boolean onMessage(String name, long incarnation) {
        merge(new Host(name, incarnation, false, 0));
        Peer peer = peers.get(name);
        if (peer == null || peer.incarnation != incarnation || peer.isRetired) {
            return false;
        }
        peer.onHeard();
        return true;
    }

    /**
     * Merges an entry of another host's list. The later incarnation wins, and within one incarnation a retirement wins. If this
     * node has not heard from the host, it adopts the entry's silence.
     */
    void merge(Host host) {
        Peer peer = peers.get(host.name());
        if (peer == null) {
            if (host.name().equals(self) || host.silence() >= times.reclaimAfter()) {
                return;
            }
            peer = new Peer(host.name());
            peers.put(host.name(), peer);
            if (clock.wallMillis() - host.incarnation() > TimeUnit.NANOSECONDS.toMillis(times.newHostAge())) {
                peer.returnedIn = ++epoch; // It has been running for a while, so it may have been forgotten.
            }
            replace(peer, host);
        } else if (host.incarnation() > peer.incarnation
                || (host.incarnation() == peer.incarnation && host.isRetired() && !peer.isRetired)) {
            if (!peer.isLive() && !host.isRetired()) {
                peer.returnedIn = ++epoch;
            }
            replace(peer, host);
        } else if (host.incarnation() == peer.incarnation && !peer.isHeard) {
            peer.silentSince = Math.min(peer.silentSince, now - host.silence());
        }
    }

    private void replace(Peer peer, Host host) {
        peer.incarnation = host.incarnation();
        peer.isRetired = host.isRetired();
        peer.silentSince = now - host.silence();
        peer.isHeard = false;
        peer.hasFailed = false;
        if (host.isRetired()) {
            retired.add(peer.name);
        } else {
            retired.remove(peer.name);
        }
        digest = 0;
        store.putHost(host);
    }

    List<Host> list() {
        return peers.values().stream()
                .map(peer -> new Host(peer.name, peer.incarnation, peer.isRetired, peer.silence()))
                .toList();
    }

    /**
     * Returns a digest of the list, including this host's entry. It leaves out the hosts that have been silent for an hour,
     * because nodes forget those at different times.
     */
    long digest(long ownIncarnation) {
        if (digest == 0) {
            for (Peer peer : peers.values()) {
                digest += peer.silence() < times.staleAfter()
                        ? hash(peer.name, 2 * peer.incarnation + (peer.isRetired ? 1 : 0))
                        : 0;
            }
        }
        return (digest + (ownIncarnation == 0 ? 0 : hash(self, 2 * ownIncarnation))) >>> 16 | 1;
    }

    /** Mixes a name and a number, in the same way on every node. */
    static long hash(String name, long number) {
        long mixed = (name.hashCode() * 0x9e3779b97f4a7c15L + number) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 31) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 29;
    }

    /** Forgets the hosts that have been silent for too long, and the nodes of a migrated file that turn out to be no hosts. */
    void expire(Predicate<String> isMember) {
        digest = 0;
        var silent = new ArrayList<Peer>();
        for (Peer peer : peers.values()) {
            if (peer.rowIncarnation == 0 && !peer.isLive()) {
                silent.add(peer);
            }
        }
        if (silent.size() > MAX_SILENT) {
            silent.sort(Comparator.comparingLong(Peer::silence));
        }
        for (int i = 0; i < silent.size(); i++) {
            Peer peer = silent.get(i);
            if (i >= MAX_SILENT
                    || peer.silence() >= times.reclaimAfter()
                    || (peer.incarnation == 0 && isMember.test(peer.name))) {
                peers.remove(peer.name);
                retired.remove(peer.name);
                store.removeHost(peer.name);
            }
        }
    }
}
