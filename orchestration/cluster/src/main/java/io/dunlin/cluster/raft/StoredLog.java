package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.ClusterState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshot and the Raft log from disk, and checks that they are complete. Only the offsets of the entries are
 * kept in memory, so a log of any size can be opened. No file is modified.
 */
final class StoredLog {
    static final String LOG = "log";
    static final String SNAPSHOT = "snapshot";

    private static final int ENTRY = 1;

    /**
     * The record type for a log truncation. It discards all entries from a given index onward, because they conflict
     * with a new leader's log.
     */
    private static final int TRUNCATE = 2;

    private final WriteAheadLog wal;
    private final @Nullable SnapshotEntry snapshot;
    private final Watermark watermark;
    private final NavigableMap<Long, Long> offsets = new TreeMap<>();
    private final NavigableMap<Long, RaftGroupMembersView> memberships = new TreeMap<>();
    private final long end;

    /**
     * Opens the snapshot and the Raft log, and checks their integrity.
     *
     * @throws CorruptLogException if a file is corrupt, or log entries are missing
     */
    StoredLog(ManagerFiles files) throws IOException {
        this.snapshot =
                WriteAheadLog.single(files, SNAPSHOT, StoredLog::parseSnapshot).orElse(null);
        this.watermark = Watermark.read(files);
        this.wal = new WriteAheadLog(files, LOG);
        this.end = wal.scan(this::index);
        offsets.headMap(snapshotIndex(), true).clear();
        memberships.headMap(snapshotIndex(), true).clear();
        requireNoGap();
        requireEntry(watermark.durable(), "it had reached");
    }

    // ------------------------------------------------------------------ the format

    static byte[] entryRecord(LogEntry entry) {
        var out = new ByteWriter().int32(ENTRY);
        Entries.write(out, entry);
        return WriteAheadLog.record(out.toBytes());
    }

    static byte[] truncateRecord(long index) {
        return WriteAheadLog.record(
                new ByteWriter().int32(TRUNCATE).int64(index).toBytes());
    }

    static byte[] snapshotRecord(Collection<SnapshotChunk> chunks) {
        return WriteAheadLog.record(
                new ByteWriter().list(chunks, Entries::write).toBytes());
    }

    private static SnapshotEntry parseSnapshot(ByteReader in) {
        List<SnapshotChunk> chunks = in.list(Entries::readChunk);
        if (chunks.isEmpty()) {
            throw new MalformedBytesException("the snapshot has no chunks");
        }
        return Entries.snapshot(chunks);
    }

    /**
     * A write-ahead log record. It discards all Raft entries from its index onward, and may then append a new entry at
     * that index.
     */
    private record Change(long index, @Nullable LogEntry entry) {
        static Change parse(ByteReader in) {
            if (in.int32() == TRUNCATE) {
                return new Change(in.int64(), null);
            }
            LogEntry entry = Entries.read(in);
            return new Change(entry.getIndex(), entry);
        }
    }

    private void index(long offset, byte[] record) throws CorruptLogException {
        Change change = WriteAheadLog.parse(LOG, record, Change::parse);
        offsets.tailMap(change.index()).clear();
        memberships.tailMap(change.index()).clear();
        LogEntry entry = change.entry();
        if (entry == null) {
            return;
        }
        offsets.put(change.index(), offset);
        if (entry.getOperation() instanceof UpdateRaftGroupMembersOp update) {
            memberships.put(
                    change.index(),
                    MODELS.createRaftGroupMembersViewBuilder()
                            .setLogIndex(change.index())
                            .setMembers(update.getMembers())
                            .setVotingMembers(update.getVotingMembers())
                            .build());
        }
    }

    // ------------------------------------------------------------------ completeness

    private void requireNoGap() throws CorruptLogException {
        long expected = snapshotIndex() + 1;
        for (long index : offsets.keySet()) {
            if (index != expected && expected == 1) {
                throw new CorruptLogException(
                        SNAPSHOT, "is missing, or the log is corrupt: the log starts at entry " + index);
            }
            if (index != expected) {
                throw new CorruptLogException(
                        LOG, "is corrupt: entries " + expected + " to " + (index - 1) + " are missing");
            }
            expected++;
        }
    }

    /**
     * Checks that the Raft log extends at least to the given index.
     *
     * @param evidence the error message fragment that explains why the entry must exist, such as "it had reached"
     */
    void requireEntry(long index, String evidence) throws CorruptLogException {
        if (lastIndex() < index) {
            throw new CorruptLogException(
                    LOG,
                    "is corrupt" + (lastIndex() == 0 ? ", or the snapshot is missing" : "") + ": it ends at entry "
                            + lastIndex() + ", but " + evidence + " entry " + index);
        }
    }

    // ------------------------------------------------------------------ the content

    private long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.getIndex();
    }

    long lastIndex() {
        return offsets.isEmpty() ? snapshotIndex() : offsets.lastKey();
    }

    /** Returns the size of the log file in bytes, excluding an incomplete record at its end. */
    long end() {
        return end;
    }

    /** Returns whether this manager is the only voter, so that no other manager can commit or overwrite an entry. */
    boolean isOnlyVoter(Vote vote) {
        return List.copyOf(membersAt(lastIndex(), vote.initial()).getVotingMembers())
                .equals(List.of(vote.self().getLocalEndpoint()));
    }

    /**
     * Returns the highest stored log index that is known to be committed.
     *
     * @param applied the index of the last entry that this process has applied
     */
    long committedIndex(Vote vote, long applied) {
        long known = Math.max(snapshotIndex(), Math.max(watermark.committed(), applied));
        return isOnlyVoter(vote) ? lastIndex() : Math.min(known, lastIndex());
    }

    private RaftGroupMembersView membersAt(long index, RaftGroupMembersView initial) {
        Map.Entry<Long, RaftGroupMembersView> latest = memberships.floorEntry(index);
        if (latest != null) {
            return latest.getValue();
        }
        return snapshot == null ? initial : snapshot.getGroupMembersView();
    }

    private LogEntry entryAt(long offset) throws IOException {
        return Objects.requireNonNull(
                WriteAheadLog.parse(LOG, wal.recordAt(offset), Change::parse).entry());
    }

    List<LogEntry> entriesAfter(long index) throws IOException {
        var entries = new ArrayList<LogEntry>();
        for (long offset : offsets.tailMap(index, false).values()) {
            entries.add(entryAt(offset));
        }
        return entries;
    }

    /**
     * The cluster state after the Raft log has been replayed up to {@code index}.
     *
     * @param term the term of the last replayed entry
     * @param bytes the size of the entries that were applied on top of the stored snapshot
     */
    record Replayed(ClusterState state, long index, int term, long bytes) {}

    /** Replays the Raft log on top of the snapshot, up to the given index. Entries are read one at a time. */
    Replayed replay(long index, InternalErrors errors) throws IOException {
        ClusterState state = snapshotState();
        int term = snapshot == null ? 0 : snapshot.getTerm();
        long bytes = 0;
        for (long offset : offsets.headMap(index, true).values()) {
            LogEntry entry = entryAt(offset);
            if (entry.getOperation() instanceof Payload payload) {
                var _ = ReplicatedState.apply(state, payload.request(), errors);
            }
            term = entry.getTerm();
            bytes += Entries.size(entry.getOperation());
        }
        return new Replayed(state, index, term, bytes);
    }

    private ClusterState snapshotState() throws CorruptLogException {
        try {
            return snapshot == null
                    ? ClusterState.empty()
                    : ClusterState.read((byte[]) Entries.chunk(snapshot).getOperation());
        } catch (MalformedBytesException e) {
            throw WriteAheadLog.unreadable(SNAPSHOT, e);
        }
    }

    /** Returns a Raft snapshot of the replayed cluster state, or empty if no entry has been applied. */
    Optional<SnapshotEntry> snapshotOf(Replayed replayed, Vote vote) {
        if (replayed.index() == snapshotIndex()) {
            return Optional.ofNullable(snapshot);
        }
        return Optional.of(Entries.snapshot(
                replayed.index(),
                replayed.term(),
                membersAt(replayed.index(), vote.initial()),
                replayed.state().toBytes()));
    }
}
