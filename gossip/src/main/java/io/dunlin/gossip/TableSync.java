package io.dunlin.gossip;

import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage;
import io.dunlin.gossip.table.TableMessage.Buckets;
import io.dunlin.gossip.table.TableMessage.Digests;
import io.dunlin.gossip.table.TableMessage.Summary;
import io.dunlin.gossip.transport.internal.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Anti-entropy for the replicated tables. Members are assigned to 64 buckets by name, and each bucket has a hash over
 * its members' rows. Once a second, a member sends a random peer a summary of these hashes, in a message of about 40
 * bytes. If the summaries differ, the two peers compare the bucket hashes, and then the per-member row digests in the
 * buckets that differ. A push/pull exchange also carries the bucket hashes (512 bytes). Every lost update is thus
 * detected, and almost nothing is sent when the replicas agree.
 */
final class TableSync {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * The time after a round from which the next summary is piggybacked on any packet, and the time at which it gets a
     * packet of its own. A probe falls between them, so an idle member needs no extra packet or wake-up.
     */
    private static final Duration PIGGYBACK_AFTER = Duration.ofMillis(900);

    private static final Duration SEND_AFTER = Duration.ofMillis(1200);

    /**
     * The delay between a member's join and the extra anti-entropy round that it triggers. After a join, peers may have
     * row updates that this member missed.
     */
    private static final Duration REJOIN_DELAY = Duration.ofMillis(200);

    /** The delay before fetching an update that gossip may still deliver. */
    private static final Duration GRACE = Duration.ofMillis(400);

    /**
     * The short delay before fetching a row update that gossip will not deliver. The delay only prevents all members
     * from fetching at the same time.
     */
    private static final Duration IMMEDIATE_DELAY = Duration.ofMillis(20);

    /** The maximum replica lag, in versions, at which a replica is still expected to catch up through gossip only. */
    private static final long MAX_GOSSIP_LAG = 16;

    /** The time to wait for a member's response to {@link #synchronize}. A later response answers the next call. */
    private static final Duration COMPARISON_TIMEOUT = Duration.ofMillis(100);

    private final TablePeers peers;
    private final TableStore store;
    private final RowFetch fetch;
    private final BooleanSupplier hasBacklog;
    private final Listener listener;
    private boolean soon;
    private long roundNanos;
    private Clock.Timer nextRound;

    /** The pending results of {@link #synchronize}, by member. */
    private final Map<String, CompletableFuture<Boolean>> comparisons = new HashMap<>();

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable compareRegularlyTask = this::compareRegularly;

    /** Receives the discrepancies found by anti-entropy, other than missing rows. */
    interface Listener {
        /**
         * Applies an empty range of row updates. This creates the local replica when a peer reports a previously
         * unknown member or generation.
         */
        void apply(RowRange range);

        /**
         * Called when a peer reports the local member's rows at a generation or version that the local member never
         * wrote.
         */
        void superseded(long generation);

        /**
         * Called when two digests of {@code owner}'s rows have equal versions but different hashes. {@code fromOwner}
         * is true if the conflicting digest came from {@code owner} itself.
         */
        void contradicted(String owner, boolean fromOwner);

        /** Called when a live member has itself reported the generation of its rows. */
        void confirmed(String owner, long generation);
    }

    TableSync(TablePeers peers, TableStore store, RowFetch fetch, BooleanSupplier hasBacklog, Listener listener) {
        this.peers = peers;
        this.store = store;
        this.fetch = fetch;
        this.hasBacklog = hasBacklog;
        this.listener = listener;
        this.roundNanos = peers.nanoTime();
        this.nextRound = peers.clock().schedule(peers.jitter(INTERVAL.toNanos()), compareRegularlyTask);
    }

    /** Adds the summary to an outgoing packet, if a round is due and the summary fits into that many bytes. */
    void piggyback(int space, Consumer<byte[]> out) {
        if (peers.nanoTime() - roundNanos < PIGGYBACK_AFTER.toNanos() || fetch.isBusy()) {
            return;
        }
        byte[] summary = TableCodec.encode(new Summary(peers.localName(), store.summary()));
        if (summary.length <= space) {
            out.accept(summary);
            Clock.Timer replaced = nextRound;
            endRound(SEND_AFTER.toNanos());
            replaced.cancel(); // This comes last, because the rounds would end if their successor found no memory.
        }
    }

    private void endRound(long delayNanos) {
        roundNanos = peers.nanoTime();
        nextRound = peers.clock().schedule(delayNanos, compareRegularlyTask);
    }

    private void compareRegularly() {
        try {
            // Skip this anti-entropy round while many fetches are pending: the replicas are already known to differ.
            if (!fetch.isBusy()) {
                compare();
            }
        } finally { // reschedule even after a failure
            endRound(peers.jitter(INTERVAL.toNanos()));
        }
    }

    private void compare() {
        Member member = peers.random();
        if (member != null) {
            peers.send(member.name(), new Summary(peers.localName(), store.summary()));
        }
    }

    /** Schedules an early anti-entropy round, because a member that has rejoined may have many row updates. */
    void compareSoon() {
        if (!soon) {
            peers.schedule(REJOIN_DELAY.toNanos(), () -> {
                soon = false;
                compare();
            });
            soon = true;
        }
    }

    /**
     * Starts a round with one member, and returns whether its rows equal the local ones. A member is silent if the
     * summary equals its own, so the summary is deliberately wrong, which makes it send its bucket hashes.
     */
    CompletableFuture<Boolean> synchronize(String member) {
        CompletableFuture<Boolean> pending = comparisons.get(member);
        if (pending != null) {
            return pending;
        }
        var result = new CompletableFuture<Boolean>();
        peers.send(member, new Summary(peers.localName(), ~store.summary()));
        peers.schedule(COMPARISON_TIMEOUT.toNanos(), () -> {
            comparisons.remove(member, result);
            result.complete(false);
        });
        comparisons.put(member, result);
        return result;
    }

    /** Asks a member for the digest of its own rows, by claiming to know nobody in its bucket. */
    void askOwner(String owner) {
        if (peers.supportsTables(owner)) {
            peers.send(owner, new Digests(peers.localName(), 1L << TableStore.bucket(owner), List.of()));
        }
    }

    /**
     * Returns the bucket hashes. A peer takes equal hashes as the confirmation that this member knows its rows, so one
     * hash is deliberately wrong until the application has applied them. That costs the digests of one bucket.
     */
    Buckets buckets() {
        var hashes = new ArrayList<>(store.bucketHashes());
        if (hasBacklog.getAsBoolean()) {
            hashes.set(0, ~hashes.getFirst());
        }
        return new Buckets(peers.localName(), hashes);
    }

    void summary(Summary summary) {
        if (summary.hash() != store.summary()) {
            peers.send(summary.sender(), buckets());
        }
    }

    void buckets(Buckets theirs) {
        long differing = store.differing(theirs.hashes());
        CompletableFuture<Boolean> comparison = comparisons.remove(theirs.sender());
        if (comparison != null) {
            comparison.complete(differing == 0);
            if (differing != 0) {
                // An announced digest is fetched at once, whereas the others leave time for gossip.
                sendDigests(theirs.sender(), List.of(store.local().digest()));
            }
        }
        if (differing == 0 || !peers.isMember(theirs.sender())) {
            return;
        }
        List<List<OwnerDigest>> byBucket = store.digests(differing);
        var digests = new ArrayList<OwnerDigest>();
        long covered = 0;
        int left = TableCodec.MAX_MESSAGE - TableCodec.digestsSize(peers.localName());
        for (int i = 0; i < TableMessage.BUCKETS; i++) {
            List<OwnerDigest> more = byBucket.get(i);
            int size = more.stream().mapToInt(TableCodec::digestSize).sum();
            if (size > left && covered != 0) {
                peers.send(theirs.sender(), new Digests(peers.localName(), covered, digests));
                digests.clear();
                covered = 0;
                left = TableCodec.MAX_MESSAGE - TableCodec.digestsSize(peers.localName());
            }
            digests.addAll(more);
            covered |= differing & 1L << i;
            left -= size;
        }
        peers.send(theirs.sender(), new Digests(peers.localName(), covered, digests));
    }

    void digests(Digests theirs) {
        var received = new HashSet<String>();
        var lacking = new ArrayList<OwnerDigest>();
        for (OwnerDigest digest : theirs.digests()) {
            received.add(digest.owner());
            compare(theirs, digest, lacking);
            confirm(theirs, digest);
        }
        if (theirs.buckets() == 0) {
            return;
        }
        for (List<OwnerDigest> bucket : store.digests(theirs.buckets())) {
            for (OwnerDigest digest : bucket) {
                if (!received.contains(digest.owner())) {
                    lacking.add(digest);
                }
            }
        }
        sendDigests(theirs.sender(), lacking);
    }

    private void compare(Digests theirs, OwnerDigest digest, List<OwnerDigest> lacking) {
        Replica replica = store.replica(digest.owner());
        OwnerDigest known = replica == null ? null : replica.digest();
        if (digest.owner().equals(peers.localName())) {
            OwnerDigest own = store.local().digest();
            if (own.isBehind(digest)) {
                listener.superseded(digest.generation());
            } else if (digest.isBehind(own) || digest.contradicts(own)) {
                lacking.add(own);
                if (theirs.buckets() == 0 && digest.contradicts(own)) {
                    sendDigests(theirs.sender(), List.of(own));
                }
            }
        } else if (!peers.isMember(digest.owner())) {
            return;
        } else if (known == null || (digest.version() == 0 && known.isBehind(digest))) {
            listener.apply(new RowRange(digest.owner(), digest.generation(), 0, 0, 0, 0, List.of()));
            if (digest.version() > 0) {
                fetch.want(digest, theirs.sender(), theirs.buckets() == 0, IMMEDIATE_DELAY);
            }
        } else if (known.isBehind(digest)) {
            boolean isSmallGap =
                    known.generation() == digest.generation() && digest.version() - known.version() <= MAX_GOSSIP_LAG;
            boolean announced = theirs.buckets() == 0;
            fetch.want(digest, theirs.sender(), announced, isSmallGap && !announced ? GRACE : IMMEDIATE_DELAY);
        } else if (digest.isBehind(known)) {
            lacking.add(known);
        } else if (digest.contradicts(known)) {
            boolean fromOwner = digest.owner().equals(theirs.sender());
            listener.contradicted(digest.owner(), fromOwner);
            if (fromOwner) {
                fetch.want(digest, theirs.sender(), false, IMMEDIATE_DELAY);
            } else {
                sendDigests(digest.owner(), List.of(known));
            }
        }
    }

    /** A question is repeated in each round that mentions a hidden member. A reply starts none, or they would never end. */
    private void confirm(Digests theirs, OwnerDigest digest) {
        String owner = digest.owner();
        if (!store.isHidden(owner) || !peers.isMember(owner)) {
            return;
        }
        if (owner.equals(theirs.sender())) {
            listener.confirmed(owner, digest.generation());
        } else if (theirs.buckets() != 0) {
            askOwner(owner);
        }
    }

    private void sendDigests(String name, List<OwnerDigest> digests) {
        int maxPerMessage =
                (TableCodec.MAX_MESSAGE - TableCodec.digestsSize(peers.localName())) / (TableCodec.MAX_NAME + 32);
        for (int i = 0; i < digests.size(); i += maxPerMessage) {
            peers.send(
                    name,
                    new Digests(peers.localName(), 0, digests.subList(i, Math.min(digests.size(), i + maxPerMessage))));
        }
    }

    /** Schedules a fetch if a gossiped update reveals that earlier updates are missing. */
    void updated(RowRange range) {
        if (store.isBehind(range.owner(), range.generation(), range.to()) && peers.isMember(range.owner())) {
            fetch.want(new OwnerDigest(range.owner(), range.generation(), range.to(), 0), null, false, GRACE);
        }
    }
}
