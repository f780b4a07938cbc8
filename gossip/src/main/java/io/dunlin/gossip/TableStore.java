package io.dunlin.gossip;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableMessage;
import io.dunlin.gossip.wire.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stores all table rows known to a member, including its own. Only rows written by live members are visible. The rows
 * of a failed member are hidden and retained for a while, and reappear if the {@linkplain OwnerRun same run} rejoins. The
 * store performs no I/O; time and membership changes are passed in. Confined to the protocol thread, except for
 * {@link #view}.
 */
final class TableStore {
    /**
     * The maximum number of absent members for which rows are retained. A member is absent if it has failed or has not
     * joined yet.
     */
    static final int MAX_ABSENT = 16_384;

    private final String localName;
    private final TableLimits limits;
    private final Map<String, TableView> views = new ConcurrentHashMap<>();
    private final Map<String, OwnerState> owners = new HashMap<>();
    /**
     * The time at which each absent member was marked absent, in nanoseconds, oldest first. A member is absent if it
     * has failed or has not joined yet; its rows are stored but hidden.
     */
    private final LinkedHashMap<String, Long> absent = new LinkedHashMap<>();

    private final long[] buckets = new long[TableMessage.BUCKETS];
    private final OwnerState local;
    private long rows;
    private long bytes;

    /** Whether a change has begun and not ended. If it is set between two calls, that change has failed halfway. */
    private boolean isChanging;

    /** The member that {@link #notifyForgotten} has yet to report to the watchers. */
    private @Nullable String forgotten;

    /** The replica of the rows written by one member, and whether that member is currently live. */
    private static final class OwnerState {
        final OwnerRun run = new OwnerRun();
        Replica replica;
        boolean present;
        /**
         * The hash of this member's row digest. Each anti-entropy bucket hash is the sum of the digest hashes of the
         * members in that bucket.
         */
        long digestHash;

        OwnerState(Replica replica) {
            this.replica = replica;
        }

        OwnerRows rows() {
            return replica.rows();
        }

        boolean isCurrent() {
            return run.hasWritten(rows().generation());
        }
    }

    /** The result of applying a range of row updates received from a peer. */
    enum ApplyResult {
        NEWS,
        KNOWN,
        /** The row updates were rejected because they would exceed the table limits. */
        REFUSED
    }

    TableStore(String localName, long generation, TableLimits limits) {
        this.localName = localName;
        this.limits = limits;
        this.local = new OwnerState(emptyReplica(localName, generation));
        local.present = true;
        owners.put(localName, local);
        updateBucketHash(local);
    }

    /** Returns the view of the named table. Thread-safe. */
    TableView view(String table) {
        return views.computeIfAbsent(table, TableView::new);
    }

    /** Returns the local member's own rows. */
    OwnerRows local() {
        return local.rows();
    }

    /** Returns the replica of a member's rows, or null if none were received or they were purged. */
    @Nullable
    Replica replica(String name) {
        OwnerState known = owners.get(name);
        return known == null ? null : known.replica;
    }

    /** Returns whether the local replica of {@code owner}'s rows is older than the given generation and version. */
    boolean isBehind(String owner, long generation, long version) {
        OwnerState known = owners.get(owner);
        return known == null || known.replica.isBehind(generation, version);
    }

    private Replica emptyReplica(String owner, long generation) {
        return new Replica(new OwnerRows(owner, generation, limits), limits);
    }

    /** Returns whether a member is live and known to use tables. */
    boolean isPresent(String name) {
        OwnerState known = owners.get(name);
        return known != null && known.present;
    }

    /** Returns whether rows of a member are stored, but not visible. */
    boolean isHidden(String name) {
        return absent.containsKey(name);
    }

    /**
     * Returns the name of a random live member that uses tables, excluding the local member, or null if there is none.
     * Takes time linear in the number of members.
     */
    @Nullable
    String randomPresent(RandomGenerator random) {
        String found = null;
        int count = 0;
        for (OwnerState known : owners.values()) {
            if (known.present && known != local && random.nextInt(++count) == 0) {
                found = known.rows().owner();
            }
        }
        return found;
    }

    /** Returns the number of stored rows, including the hidden rows of failed members. */
    long rows() {
        return rows;
    }

    /** Returns the total size of the stored keys and values, in bytes. */
    long bytes() {
        return bytes;
    }

    PutResult put(String table, String key, Bytes value, long nowNanos) {
        repair();
        Row before = local.rows().get(table, key);
        if (before != null && before.value().equals(value)) {
            return new PutResult.Accepted(before);
        }
        if (before == null && local.rows().size() >= limits.rowsPerOwner()) {
            return new PutResult.Refused("this member has " + local.rows().size()
                    + " rows, and the limit per member is " + limits.rowsPerOwner());
        }
        if (before == null && rows >= limits.rows()) {
            return new PutResult.Refused("the tables hold " + rows + " rows, and the limit is " + limits.rows());
        }
        long more = (long) key.length() + value.length();
        if (bytes + more > limits.bytes()) {
            return new PutResult.Refused(
                    "the tables use " + bytes + " bytes of " + limits.bytes() + ", and this row needs " + more);
        }
        write(table, key, value, nowNanos);
        return new PutResult.Accepted(local.rows().rows().getLast());
    }

    /** Removes this member's row. Returns whether it existed. */
    boolean remove(String table, String key, long nowNanos) {
        repair();
        if (local.rows().get(table, key) == null) {
            return false;
        }
        write(table, key, null, nowNanos);
        return true;
    }

    private void write(String table, String key, @Nullable Bytes value, long nowNanos) {
        beginChange();
        long rowsBefore = local.rows().size();
        long bytesBefore = local.rows().bytes();
        local.rows().write(table, key, value, nowNanos, (before, after) -> show(before, after, Cause.REMOVED));
        count(local.rows().size() - rowsBefore, local.rows().bytes() - bytesBefore);
        updateBucketHash(local);
        endChange();
    }

    /**
     * Rewrites all local rows under a new generation number, which overrides every earlier copy in the cluster. Called
     * when a peer reports this member's rows at a higher generation or version than this member has written.
     */
    void supersede(long generation, long nowNanos) {
        beginChange();
        Replica renewed = emptyReplica(localName, generation);
        for (Row row : local.rows().rows()) {
            renewed.rows()
                    .write(
                            row.table(),
                            row.key(),
                            row.value(),
                            nowNanos,
                            (_, after) -> show(row, after, Cause.REMOVED));
        }
        local.replica = renewed;
        updateBucketHash(local);
        endChange();
    }

    /** Applies a range of row updates received from a peer. See {@link Replica#apply} for {@code reset}. */
    ApplyResult apply(RowRange range, boolean reset, long nowNanos) {
        beginChange();
        ApplyResult result = store(range, reset, nowNanos);
        endChange();
        return result;
    }

    private ApplyResult store(RowRange range, boolean reset, long nowNanos) {
        if (range.owner().equals(localName)) {
            return ApplyResult.KNOWN;
        }
        OwnerState known = owners.get(range.owner());
        if (known != null && range.generation() < known.rows().generation()) {
            return ApplyResult.KNOWN;
        }
        if (!ensureCapacity(known, range)) {
            return ApplyResult.REFUSED;
        }
        if (known == null) {
            // A new replica always starts at version 0, even if the first updates to arrive have later versions.
            known = new OwnerState(emptyReplica(range.owner(), range.generation()));
            owners.put(range.owner(), known);
            markAbsent(known, nowNanos);
        }
        OwnerState owner = known;
        long rowsBefore = owner.replica.size();
        long bytesBefore = owner.replica.bytes();
        boolean changed = owner.replica.apply(range, reset, nowNanos, (before, after) -> {
            if (owner.present) {
                show(before, after, Cause.REMOVED);
            }
        });
        count(owner.replica.size() - rowsBefore, owner.replica.bytes() - bytesBefore);
        updateBucketHash(owner);
        return changed ? ApplyResult.NEWS : ApplyResult.KNOWN;
    }

    /**
     * Starts a full transfer of the named member's rows. Called when that member's own digest does not match the local
     * replica.
     */
    void refetch(String name) {
        OwnerState known = owners.get(name);
        if (known != null && known != local) {
            long rowsBefore = known.replica.size();
            long bytesBefore = known.replica.bytes();
            known.replica.refetch();
            count(known.replica.size() - rowsBefore, known.replica.bytes() - bytesBefore);
        }
    }

    /** Records the run ID of a live member. Returns whether it has restarted since it wrote the stored rows. */
    boolean setRun(String name, long run) {
        OwnerState known = owners.get(name);
        return known != null
                && known != local
                && known.run.update(run, known.rows().generation())
                && !known.isCurrent();
    }

    /** Records the generation that a member has reported as its own. */
    void confirm(String name, long generation) {
        OwnerState known = owners.get(name);
        if (known != null) {
            known.run.confirm(generation);
        }
    }

    /**
     * Marks a member as present and makes its rows visible, unless they may be those of an earlier run. Members that have
     * never sent table data are not tracked.
     */
    void joined(String name) {
        beginChange();
        OwnerState known = owners.get(name);
        if (known != null && !known.present && known.isCurrent()) {
            known.present = true;
            absent.remove(name);
            forgotten = name;
            known.rows().rows().forEach(row -> show(null, row, Cause.REMOVED));
            notifyForgotten();
            updateBucketHash(known);
        }
        endChange();
    }

    void failed(String name, long nowNanos) {
        beginChange();
        OwnerState known = owners.get(name);
        if (known != null && known.present && known != local) {
            markAbsent(known, nowNanos);
            hide(known, Cause.OWNER_FAILED);
            updateBucketHash(known);
        }
        endChange();
    }

    void left(String name) {
        beginChange();
        OwnerState known = owners.get(name);
        if (known != null && known != local) {
            hide(known, Cause.OWNER_LEFT);
            purge(name);
        }
        endChange();
    }

    /** Returns the members whose rows are hidden although they are live, or visible although they are not. */
    List<String> outOfStep(Predicate<String> isMember) {
        return owners.keySet().stream()
                .filter(name -> !name.equals(localName) && isPresent(name) != isMember.test(name))
                .toList();
    }

    private void hide(OwnerState known, Cause cause) {
        if (known.present) {
            known.present = false;
            known.rows().rows().forEach(row -> show(row, null, cause));
        }
    }

    private void markAbsent(OwnerState known, long nowNanos) {
        absent.put(known.rows().owner(), nowNanos);
        while (absent.size() > MAX_ABSENT) {
            purge(absent.firstEntry().getKey());
        }
    }

    private void purge(String name) {
        OwnerState known = owners.remove(name);
        if (absent.remove(name) != null) {
            forgotten = name;
            notifyForgotten();
        }
        if (known != null) {
            count(-known.replica.size(), -known.replica.bytes());
            buckets[bucket(name)] -= known.digestHash;
        }
    }

    /**
     * Notifies watchers that a failed member's hidden rows are permanently removed. This happens when the member
     * rejoins without those rows, or is purged.
     */
    private void notifyForgotten() {
        String name = forgotten;
        forgotten = null;
        try {
            if (name != null) {
                views.values().forEach(view -> view.forgot(name));
            }
        } catch (Error e) {
            forgotten =
                    Supervisor.isOutOfMemory(e) ? name : null; // A watcher's bug would recur, and block all changes.
            throw e;
        }
    }

    /**
     * Discards expired tombstones, and the rows of failed members that have not rejoined in time. Must be called
     * periodically.
     */
    void prune(long nowNanos) {
        beginChange();
        for (OwnerState known : owners.values()) {
            known.replica.prune(nowNanos);
        }
        while (!absent.isEmpty()
                && nowNanos - absent.firstEntry().getValue()
                        > limits.absentRetention().toNanos()) {
            purge(absent.firstEntry().getKey());
        }
        endChange();
    }

    /**
     * Returns whether the rows in {@code range} fit within the table limits. If necessary, frees capacity by evicting
     * the rows of absent (non-live) members, longest absent first.
     */
    private boolean ensureCapacity(@Nullable OwnerState known, RowRange range) {
        OwnerRows held = known == null ? null : known.replica.targetFor(range);
        int newRows = 0;
        long newBytes = 0;
        for (var entry : range.entries()) {
            if (entry.value() != null) {
                newBytes += entry.key().length() + entry.value().length();
                if (held == null || held.get(entry.table(), entry.key()) == null) {
                    newRows++;
                }
            }
        }
        if ((held == null ? 0 : held.size()) + newRows > limits.rowsPerOwner()) {
            return false;
        }
        while (rows + newRows > limits.rows() || bytes + newBytes > limits.bytes()) {
            String longestAbsent = longestAbsentExcept(range.owner());
            if (longestAbsent == null) {
                return false;
            }
            purge(longestAbsent);
        }
        return true;
    }

    private @Nullable String longestAbsentExcept(String owner) {
        for (String name : absent.keySet()) {
            if (!name.equals(owner)) {
                return name;
            }
        }
        return null;
    }

    private void show(@Nullable Row before, @Nullable Row after, Cause cause) {
        Row either = after != null ? after : before;
        if (either != null) {
            view(either.table()).change(before, after, cause);
        }
    }

    private void count(long moreRows, long moreBytes) {
        rows += moreRows;
        bytes += moreBytes;
    }

    // ---- recovery

    private void beginChange() {
        repair();
        isChanging = true;
    }

    private void endChange() {
        isChanging = false;
    }

    /**
     * Derives the views, the counts and the hashes from the replicas again, if a change has been interrupted. Anti-entropy
     * cannot find that damage, because it compares only the replicas.
     */
    void repair() {
        if (!isChanging) {
            return;
        }
        owners.entrySet().removeIf(each -> !each.getValue().present && !absent.containsKey(each.getKey()));
        absent.keySet().removeIf(this::isPresent);
        rows = 0;
        bytes = 0;
        Arrays.fill(buckets, 0);
        for (OwnerState known : owners.values()) {
            known.replica.repair();
            count(known.replica.size(), known.replica.bytes());
            known.digestHash = 0;
            updateBucketHash(known);
        }
        views.values().forEach(view -> view.rows().forEach(this::repairShown));
        owners.values().stream()
                .filter(known -> known.present)
                .flatMap(known -> known.rows().rows().stream())
                .filter(row -> !view(row.table()).rows().contains(row))
                .forEach(row -> show(null, row, Cause.REMOVED));
        notifyForgotten();
        endChange();
    }

    private void repairShown(Row shown) {
        OwnerState known = owners.get(shown.owner());
        if (known == null || !known.present) {
            show(shown, null, known == null ? Cause.OWNER_LEFT : Cause.OWNER_FAILED);
            return;
        }
        Row current = known.rows().get(shown.table(), shown.key());
        if (!shown.equals(current)) {
            show(shown, current, Cause.REMOVED);
        }
    }

    // ---- digests

    static int bucket(String name) {
        return (int) (OwnerRows.mix(name.hashCode()) >>> 58);
    }

    /** Updates the hash of a member's anti-entropy bucket after the member's rows or liveness have changed. */
    private void updateBucketHash(OwnerState known) {
        long digestHash = 0;
        if (known.present) {
            OwnerDigest digest = known.rows().digest();
            digestHash = OwnerRows.mix(digest.owner().hashCode() ^ OwnerRows.mix(digest.generation()));
            digestHash = OwnerRows.mix(digestHash ^ OwnerRows.mix(digest.version()) ^ digest.hash());
        }
        buckets[bucket(known.rows().owner())] += digestHash - known.digestHash;
        known.digestHash = digestHash;
    }

    /** Returns the anti-entropy bucket hashes. Each hash covers the row digests of the live members in that bucket. */
    List<Long> bucketHashes() {
        var hashes = new ArrayList<Long>(buckets.length);
        for (long bucket : buckets) {
            hashes.add(bucket);
        }
        return hashes;
    }

    /** Returns a single hash over all anti-entropy bucket hashes. */
    long summary() {
        long summary = 0;
        for (long bucket : buckets) {
            summary = OwnerRows.mix(summary ^ bucket);
        }
        return summary;
    }

    /** Returns a bit mask in which bit i is set if the local hash of bucket i differs from {@code hashes.get(i)}. */
    long differing(List<Long> hashes) {
        long differing = 0;
        for (int i = 0; i < buckets.length; i++) {
            if (hashes.get(i) != buckets[i]) {
                differing |= 1L << i;
            }
        }
        return differing;
    }

    /**
     * Returns the row digests of the live members, grouped by anti-entropy bucket. The list for a bucket is empty if
     * its bit is not set in {@code mask}.
     */
    List<List<OwnerDigest>> digests(long mask) {
        var digests = new ArrayList<List<OwnerDigest>>(buckets.length);
        for (int i = 0; i < buckets.length; i++) {
            digests.add(new ArrayList<>(0));
        }
        for (OwnerState known : owners.values()) {
            int bucket = bucket(known.rows().owner());
            if (known.present && (mask >>> bucket & 1) != 0) {
                digests.get(bucket).add(known.rows().digest());
            }
        }
        return digests;
    }
}
