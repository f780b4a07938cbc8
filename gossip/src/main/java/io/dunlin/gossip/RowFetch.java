package io.dunlin.gossip;

import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage.Busy;
import io.dunlin.gossip.table.TableMessage.Fetch;
import io.dunlin.gossip.table.TableMessage.Rows;
import io.dunlin.gossip.table.TableMessage.Want;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Fetches missing table rows from a member that announced them, or from the member that wrote them (their owner). Only
 * a few requests are in flight at a time, and each owner's rows are covered by at most one request. If a member does
 * not respond or does not have the rows, another member is tried.
 */
final class RowFetch {
    /** The maximum number of outstanding requests. */
    private static final int MAX_REQUESTS = 4;

    /**
     * The maximum number of row owners (writing members) in one fetch request. The response covers as many of them as
     * fit.
     */
    private static final int MAX_WANTS = 256;

    /** The maximum number of candidate source members tracked per pending fetch. */
    private static final int MAX_SOURCES = 4;

    /**
     * The maximum number of failed attempts before a fetch is abandoned. The fetch restarts when the rows are next
     * announced.
     */
    private static final int MAX_ATTEMPTS = 4;

    /** The time to wait for a response before trying another member. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(1);

    /** How long a late response is still accepted, so that slow links also make progress. */
    private static final Duration LATE_RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    /** The maximum number of timed-out requests that are tracked so that a late response can still be accepted. */
    private static final int MAX_LATE = 64;

    private static final Duration BUSY_BACKOFF = Duration.ofMillis(200);

    /** The backoff period before retrying a fetch whose rows were rejected for exceeding the table limits. */
    private static final Duration REJECTION_BACKOFF = Duration.ofSeconds(30);

    /** How long {@link #hurry} lasts. */
    private static final Duration HURRY = Duration.ofSeconds(1);

    private final TablePeers peers;
    private final TableStore store;
    private final Listener listener;
    private final Map<String, PendingFetch> pending = new LinkedHashMap<>();
    private final Map<Long, Request> requests = new HashMap<>();
    private final Map<Long, Request> late = new HashMap<>();
    private final Map<String, Long> suspendedUntil = new HashMap<>();
    private long lastRequest;
    private boolean scheduled;
    private long hurryUntil;
    private boolean isScheduledAtOnce;

    /** Receives the results of fetches. */
    interface Listener {
        /** Applies a range of row updates from a fetch response. */
        TableStore.ApplyResult apply(RowRange range, boolean reset);

        /** Called when the local replica has caught up with all announced row updates from the member {@code owner}. */
        void caughtUp(String owner);
    }

    private static final class PendingFetch {
        final Set<String> sources = new LinkedHashSet<>();
        long generation;
        long version;
        boolean announced;

        /** The number of the latest request that covers this fetch. */
        long request;

        long notBefore;
        int tries;
    }

    private record Request(String source, Map<String, Want> wants) {}

    RowFetch(TablePeers peers, TableStore store, Listener listener) {
        this.peers = peers;
        this.store = store;
        this.listener = listener;
        this.hurryUntil = peers.nanoTime();
    }

    /** Fetches without any grace period for a short time, because a node that has just joined is waiting for rows. */
    void hurry() {
        hurryUntil = peers.nanoTime() + HURRY.toNanos();
    }

    /**
     * Schedules a fetch because a digest shows that the local replica of a member's rows is out of date.
     *
     * @param source a member that has the newer rows, or null if unknown
     * @param announced whether the digest came in an announcement, in which case this member must also announce the
     *     rows after fetching them
     * @param grace the time to wait before fetching, in case gossip delivers the rows first
     */
    void want(OwnerDigest digest, @Nullable String source, boolean announced, Duration grace) {
        long now = peers.nanoTime();
        Long refused = suspendedUntil.get(digest.owner());
        if (refused != null) {
            if (now - refused < 0) {
                return;
            }
            suspendedUntil.remove(digest.owner());
        }
        PendingFetch want = pending.get(digest.owner());
        // A regular round may have found the same rows missing, and left time for gossip that will not come.
        boolean endsGrace = want != null && announced && !want.announced && peers.isSmallCluster();
        if (want == null) {
            want = new PendingFetch();
            want.notBefore = now + peers.jitter(grace.toNanos());
            pending.put(digest.owner(), want);
        }
        if (digest.generation() > want.generation) {
            want.generation = digest.generation();
            want.version = digest.version();
            want.sources.clear();
        } else if (digest.generation() == want.generation) {
            want.version = Math.max(want.version, digest.version());
        }
        if (source != null && want.sources.size() < MAX_SOURCES) {
            want.sources.add(source);
        }
        want.announced |= announced;
        if ((endsGrace || now - hurryUntil < 0) && want.tries == 0) {
            want.notBefore = now;
            requestAtOnce();
        } else {
            scheduleRequests(grace.toNanos());
        }
    }

    private void requestAtOnce() {
        if (!isScheduledAtOnce) {
            peers.schedule(0, () -> {
                isScheduledAtOnce = false;
                sendRequests();
            });
            isScheduledAtOnce = true;
        }
    }

    /** Returns whether there is a large backlog of pending fetches. */
    boolean isBusy() {
        return pending.size() > MAX_WANTS / 4;
    }

    private void scheduleRequests(long nanos) {
        if (!scheduled) {
            peers.schedule(nanos, () -> {
                scheduled = false;
                sendRequests();
            });
            scheduled = true;
        }
    }

    private void sendRequests() {
        long now = peers.nanoTime();
        pending.entrySet()
                .removeIf(entry -> !isRequested(entry.getValue()) && isDone(entry.getKey(), entry.getValue()));
        while (requests.size() < MAX_REQUESTS) {
            var wants = new LinkedHashMap<String, Want>();
            String source = null;
            for (var entry : pending.entrySet()) {
                PendingFetch want = entry.getValue();
                if (isRequested(want) || want.notBefore - now > 0) {
                    continue;
                }
                if (source == null) {
                    source = pick(entry.getKey(), want);
                    if (source == null) {
                        continue;
                    }
                } else if (!want.sources.contains(source) && !want.sources.isEmpty()) {
                    continue;
                }
                want.request = lastRequest + 1;
                wants.put(entry.getKey(), wantOf(entry.getKey()));
                if (wants.size() == MAX_WANTS) {
                    break;
                }
            }
            if (source == null) {
                break;
            }
            send(source, wants);
        }
        if (pending.values().stream().anyMatch(want -> !isRequested(want))) {
            scheduleRequests(BUSY_BACKOFF.toNanos());
        }
    }

    private boolean isRequested(PendingFetch want) {
        return requests.containsKey(want.request);
    }

    private Want wantOf(String owner) {
        Replica replica = store.replica(owner);
        return replica == null ? new Want(owner, 0, 0, 0) : replica.want();
    }

    /**
     * Picks the member to fetch from. Usually this is a peer known to have the rows. Sometimes the rows' original
     * writer is picked instead, which spreads the load when many members need the same rows. A node that is in a
     * {@linkplain #hurry hurry} does not take that risk, because the writer may be paused.
     */
    private @Nullable String pick(String owner, PendingFetch want) {
        boolean isOwnerLive = peers.isMember(owner);
        if (isOwnerLive && peers.nextInt(4) == 0 && (want.sources.isEmpty() || peers.nanoTime() - hurryUntil >= 0)) {
            return owner;
        }
        var sources = want.sources.stream().filter(peers::isMember).toList();
        if (!sources.isEmpty()) {
            return sources.get(peers.nextInt(sources.size()));
        }
        Member any = peers.random();
        if (any != null) {
            return any.name();
        }
        return isOwnerLive ? owner : null;
    }

    private void send(String source, Map<String, Want> wants) {
        long number = ++lastRequest;
        var request = new Request(source, wants);
        var fetch = new Fetch(peers.localName(), number, List.copyOf(wants.values()));
        peers.schedule(RETRY_TIMEOUT.toNanos(), () -> failed(number));
        requests.put(number, request); // A request without its timeout would block its owners forever.
        peers.send(source, TableCodec.encode(fetch), sent -> {
            if (!sent) {
                failed(number);
            }
        });
    }

    private void failed(long number) {
        Request request = requests.remove(number);
        if (request != null) {
            complete(request, false, 0);
            scheduleRequests(BUSY_BACKOFF.toNanos());
            if (late.size() < MAX_LATE) {
                peers.schedule(LATE_RESPONSE_TIMEOUT.toNanos(), () -> late.remove(number));
                late.put(number, request);
            }
        }
    }

    void busy(Busy busy) {
        Request request = requests.get(busy.request());
        if (request != null && request.source.equals(busy.sender())) {
            requests.remove(busy.request());
            complete(request, true, peers.jitter(BUSY_BACKOFF.toNanos()));
            scheduleRequests(BUSY_BACKOFF.toNanos());
        }
    }

    /** Handles a fetch response. Unsolicited responses are ignored. */
    void rows(Rows rows) {
        boolean isLate = late.containsKey(rows.request());
        Request request = (isLate ? late : requests).get(rows.request());
        if (request == null || !request.source.equals(rows.sender())) {
            return;
        }
        (isLate ? late : requests).remove(rows.request());
        boolean progress = false;
        for (RowRange range : rows.ranges()) {
            Want want = request.wants.get(range.owner());
            if (want != null) {
                boolean reset = range.from() == 0 && want.since() > 0 && range.generation() == want.generation();
                switch (listener.apply(range, reset)) {
                    case NEWS -> progress = true;
                    case KNOWN -> {}
                    case REFUSED -> {
                        suspendedUntil.put(range.owner(), peers.nanoTime() + REJECTION_BACKOFF.toNanos());
                        pending.remove(range.owner());
                    }
                }
            }
        }
        if (!isLate) {
            complete(request, progress, 0);
        }
        sendRequests();
    }

    /**
     * Completes a fetch request. If the request made no progress, the queried member is removed from the candidate
     * sources, so that the retry goes to another member.
     */
    private void complete(Request request, boolean progress, long pauseNanos) {
        for (String owner : request.wants.keySet()) {
            PendingFetch want = pending.get(owner);
            if (want == null) {
                continue;
            }
            want.notBefore = peers.nanoTime() + pauseNanos;
            if (isDone(owner, want)) {
                pending.remove(owner);
                if (want.announced) {
                    listener.caughtUp(owner);
                }
            } else if (progress) {
                want.tries = 0;
            } else {
                want.sources.remove(request.source);
                want.tries++;
                if (want.tries == MAX_ATTEMPTS) {
                    pending.remove(owner);
                }
            }
        }
    }

    private boolean isDone(String owner, PendingFetch want) {
        return !peers.isMember(owner) || !store.isBehind(owner, want.generation, want.version);
    }
}
