package io.dunlin.kubernetes.pairs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.kubernetes.pairs.KernelSockets.Inbound;
import io.dunlin.kubernetes.pairs.Message.Verdict.Finding;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Which callers the kernel has admitted to which ports: the server's side of a {@link PortProver}'s steps. Thread-safe.
 *
 * <p>A proof's connection usually shows up when the program accepts it. If the program is busy, the kernel's table shows it,
 * and it is remembered until the program gets to it. Either way, it is kept from the program.
 */
final class PortGrants {
    private static final PrintableLog LOG = PrintableLog.of(PortGrants.class);

    /** How long a proof admits new connections, and how long one is expected. */
    static final Duration LIFETIME = Duration.ofSeconds(55);

    /** A pause of this JVM counts no more than this, so that the connections that have waited for its end are admitted. */
    static final Duration LONGEST_TICK = Duration.ofSeconds(2);

    /** A further claim replaces the oldest. */
    static final int MAX_CLAIMS = 16_384;

    /** Reading the kernel's table takes milliseconds, so the program first gets some time to accept. */
    private static final int QUESTIONS_BEFORE_SEARCH = 4;

    private static final int SEARCHES_BEFORE_ABSENCE = 6;

    /** The pause after a search, as a multiple of its duration. It leaves most of the thread's time to the sessions. */
    private static final int SEARCH_PAUSE_FACTOR = 4;

    private final KernelSockets kernel;
    private final LongSupplier nanoClock;

    /** When each grant was made, in {@link #uptime}. */
    private final Map<Grant, Long> grants = new ConcurrentHashMap<>();

    /** Ordered by age. Guarded by this. */
    private final SequencedMap<Inbound, Claimed> claims = new LinkedHashMap<>();

    // Guarded by this.
    private long uptime;
    private long tickedAt;
    private long searches;

    /** Confined to the thread that reads the sessions. */
    private long nextSearch = System.nanoTime();

    /** The boot number keeps a grant from passing to the next holder of the address. */
    private record Grant(IpAddress caller, long boot, int port) {}

    /** A connection that a caller has announced. Guarded by the enclosing object. */
    private static final class Claimed {
        final Grant grant;
        final long announcedAt;
        boolean isSeen;

        /** How many connections with these ports are known to wait for the program. */
        int queued;

        int questions;
        int misses;
        long searchesAtQuestion;

        Claimed(Grant grant, long announcedAt) {
            this.grant = grant;
            this.announcedAt = announcedAt;
        }
    }

    PortGrants(KernelSockets kernel, LongSupplier nanoClock) {
        this.kernel = kernel;
        this.nanoClock = nanoClock;
        this.tickedAt = nanoClock.getAsLong();
    }

    /** Returns whether a caller has recently proven its access to a port. Does not block. */
    boolean admits(Message.Hello caller, int port) {
        return grants.containsKey(new Grant(caller.address(), caller.boot(), port));
    }

    /** Answers a caller's claim. Only the thread that reads the sessions may call this. */
    Finding onClaim(Message.Hello caller, Message.Claim claim) {
        var connection =
                new Inbound(new InetSocketAddress(caller.address().toInetAddress(), claim.sourcePort()), claim.port());
        if (!claim.isConnected()) {
            expect(connection, new Grant(caller.address(), caller.boot(), claim.port()));
            return Finding.PENDING;
        }
        if (needsSearch(connection) && System.nanoTime() - nextSearch >= 0) {
            search();
        }
        return findingOn(connection);
    }

    private synchronized void expect(Inbound connection, Grant grant) {
        var claimed = new Claimed(grant, uptime);
        Claimed earlier = claims.remove(connection);
        claimed.queued = earlier == null ? 0 : earlier.queued;
        claims.put(connection, claimed);
        if (claims.size() > MAX_CLAIMS) {
            claims.pollFirstEntry();
        }
    }

    private synchronized boolean needsSearch(Inbound connection) {
        Claimed claimed = claims.get(connection);
        return claimed != null && !claimed.isSeen && ++claimed.questions > QUESTIONS_BEFORE_SEARCH;
    }

    /** Looks for all expected connections at once, without the lock, which the program's {@code accept} needs. */
    private void search() {
        long start = System.nanoTime();
        try {
            onSearch(kernel.findQueued(expected()));
        } catch (IOException e) {
            // The status reports an unreadable table, and the proof succeeds when the program accepts.
            LOG.debug("cannot read the kernel's connections", e);
        }
        long end = System.nanoTime();
        nextSearch = end + SEARCH_PAUSE_FACTOR * (end - start);
    }

    private synchronized Set<Inbound> expected() {
        return claims.entrySet().stream()
                .filter(entry -> !entry.getValue().isSeen)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private synchronized void onSearch(Set<Inbound> found) {
        searches++;
        for (Inbound connection : found) {
            Claimed claimed = claims.get(connection);
            if (claimed != null && !claimed.isSeen) {
                claimed.queued++;
                grant(claimed);
            }
        }
    }

    private synchronized Finding findingOn(Inbound connection) {
        Claimed claimed = claims.get(connection);
        if (claimed == null) {
            return Finding.PENDING; // The claim has been replaced, so the caller must begin again.
        }
        if (claimed.isSeen) {
            return Finding.SEEN;
        }
        if (claimed.questions > QUESTIONS_BEFORE_SEARCH && claimed.searchesAtQuestion != searches) {
            claimed.misses++;
        }
        claimed.searchesAtQuestion = searches;
        return claimed.misses >= SEARCHES_BEFORE_ABSENCE ? Finding.ABSENT : Finding.PENDING;
    }

    private void grant(Claimed claimed) {
        grants.put(claimed.grant, uptime);
        claimed.isSeen = true;
    }

    /** Returns whether a connection is a proof that has not been {@linkplain #take taken}. */
    synchronized boolean expects(Inbound connection) {
        Claimed claimed = claims.get(connection);
        return claimed != null && (claimed.queued > 0 || !claimed.isSeen);
    }

    /** Notes that a connection has been accepted, and returns whether it is a proof. */
    synchronized boolean take(Inbound connection) {
        Claimed claimed = claims.get(connection);
        if (claimed == null || !expects(connection)) {
            return false;
        }
        if (claimed.queued > 0) {
            claimed.queued--;
        } else {
            grant(claimed);
        }
        return true;
    }

    /** Ends what has expired, and forgets the connections that were queued at a listener that has closed. Call it every second. */
    synchronized void tick(Set<Integer> listeningPorts) {
        long now = nanoClock.getAsLong();
        uptime += Math.min(now - tickedAt, LONGEST_TICK.toNanos());
        tickedAt = now;
        long oldest = uptime - LIFETIME.toNanos();
        grants.values().removeIf(madeAt -> madeAt <= oldest);
        claims.values()
                .removeIf(claimed -> claimed.announcedAt <= oldest
                        && (claimed.queued == 0 || !listeningPorts.contains(claimed.grant.port())));
    }
}
