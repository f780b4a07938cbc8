package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;
import static io.dunlin.cluster.raft.StoredLog.LOG;
import static io.dunlin.cluster.raft.StoredLog.SNAPSHOT;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a manager's persistent Raft state: the {@link Vote}, the log entries since the last snapshot, the snapshot and
 * the {@link Watermark}. {@link StoredLog} reads them back. After one failed write, all further writes are rejected,
 * because the log may end in a partial record. Not thread-safe: confined to the manager's thread.
 */
final class ManagerStore implements RaftStore {
    private final ManagerFiles files;
    private final String swarm;
    private final long retainedBytes;

    private @Nullable RaftEndpointPersistentState self;
    private @Nullable RaftGroupMembersView initial;
    private @Nullable RaftTermPersistentState term;

    /** The snapshot chunks received so far, keyed by chunk index. */
    private final SortedMap<Integer, SnapshotChunk> chunks = new TreeMap<>();

    /** The in-memory log entries, keyed by index. The entry objects are shared with MicroRaft's log. */
    private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();

    private @Nullable SnapshotEntry snapshot;
    private Watermark watermark = Watermark.NONE;
    private @Nullable Throwable failure;

    /**
     * @param retainedBytes how many bytes of already snapshotted log entries are kept in memory, so that a slightly
     *     lagging follower can catch up without a snapshot transfer
     */
    ManagerStore(ManagerFiles files, String swarm, long retainedBytes) {
        this.files = files;
        this.swarm = swarm;
        this.retainedBytes = retainedBytes;
    }

    /**
     * Deletes all Raft files before a manager starts under a new Raft identity. The vote file, which holds the old
     * identity, is deleted last. If a crash interrupts the deletion, the next start finds the old identity and deletes
     * the files again.
     */
    static void clear(ManagerFiles files) throws IOException {
        for (String name : List.of(Watermark.FILE, LOG, SNAPSHOT, Vote.FILE)) {
            files.remove(name);
        }
    }

    /**
     * Initializes the store's in-memory fields from the Raft state recovered at startup. Nothing is written to disk.
     */
    void resume(Vote vote, @Nullable SnapshotEntry committed, List<LogEntry> rest) {
        self = vote.self();
        initial = vote.initial();
        term = vote.term();
        snapshot = committed;
        rest.forEach(entry -> entries.put(entry.getIndex(), entry));
    }

    /**
     * Syncs the recovered data to disk before the manager relies on it, and truncates an incomplete record at the end
     * of the log.
     *
     * @param logBytes the size of the log's complete records
     * @param isAfterFailure whether to rewrite the content to new files. After a failed fsync, Linux may still return
     *     cached data that it will never write to disk
     */
    void open(long logBytes, boolean isAfterFailure) throws IOException {
        write(() -> {
            files.truncate(LOG, logBytes);
            files.truncate(Watermark.FILE, Watermark.BYTES);
            if (isAfterFailure) {
                if (snapshot != null) {
                    files.replace(SNAPSHOT, StoredLog.snapshotRecord(List.of(Entries.chunk(snapshot))));
                }
                rewriteLog();
            }
            mark(lastIndex(), snapshotIndex());
        });
    }

    /** Returns the first write failure. MicroRaft stops after most failures, but only logs a failed compaction. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    private interface Write {
        void run() throws IOException;
    }

    private void write(Write write) throws IOException {
        if (failure != null) {
            throw new IOException("an earlier write has failed", failure);
        }
        try {
            write.run();
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    // ------------------------------------------------------------------ the vote file

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
        self = state;
        write(this::writeVote);
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
        initial = members;
        write(this::writeVote);
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
        term = state;
        write(this::writeVote);
    }

    /**
     * Writes the Raft vote file once the local endpoint, the initial members and the term are all known. If the manager
     * crashes before then, nothing is lost, because it has not participated in Raft yet.
     */
    private void writeVote() throws IOException {
        if (self != null && initial != null && term != null) {
            new Vote(swarm, self, initial, term).write(files);
        }
    }

    // ------------------------------------------------------------------ the log

    @Override
    public void persistLogEntries(List<LogEntry> more) throws IOException {
        write(() -> {
            for (LogEntry entry : more) {
                files.append(LOG, StoredLog.entryRecord(entry));
                entries.put(entry.getIndex(), entry);
            }
        });
    }

    @Override
    public void truncateLogEntriesFrom(long index) throws IOException {
        write(() -> {
            // Lower the durable-index watermark and sync it first. Otherwise, after a crash, the truncation would look
            // like data loss.
            mark(Math.min(watermark.durable(), index - 1), watermark.committed());
            files.force(Watermark.FILE);
            files.append(LOG, StoredLog.truncateRecord(index));
            entries.tailMap(index).clear();
        });
    }

    /**
     * Compacts the Raft log after a snapshot. All entries covered by the snapshot are removed from the log file, and at
     * most {@link #retainedBytes} of them stay in memory.
     */
    @Override
    public void truncateLogEntriesUntil(long index) throws IOException {
        entries.headMap(index, true).clear();
        long bytes = 0;
        for (LogEntry entry :
                entries.headMap(snapshotIndex(), true).descendingMap().values()) {
            bytes += Entries.size(entry.getOperation());
            if (bytes > retainedBytes) {
                entries.headMap(entry.getIndex(), true).clear();
                break;
            }
        }
        write(this::rewriteLog);
    }

    /** Returns the highest log index that has been evicted from memory. */
    long droppedIndex() {
        return entries.isEmpty() ? snapshotIndex() : entries.firstKey() - 1;
    }

    private void rewriteLog() throws IOException {
        files.replace(
                LOG,
                entries.tailMap(snapshotIndex(), false).values().stream()
                        .map(StoredLog::entryRecord)
                        .iterator());
    }

    private long lastIndex() {
        return Math.max(snapshotIndex(), entries.isEmpty() ? 0 : entries.lastKey());
    }

    /**
     * Records the commit index, so that after a restart the committed entries can be applied before a leader is
     * elected.
     */
    void committed(long index) throws IOException {
        write(() -> mark(watermark.durable(), index));
    }

    private void mark(long durable, long committed) throws IOException {
        var next = new Watermark(durable, Math.min(durable, Math.max(committed, watermark.committed())));
        if (!next.equals(watermark)) {
            next.write(files);
            watermark = next;
        }
    }

    // ------------------------------------------------------------------ the snapshot

    long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.getIndex();
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        chunks.values().removeIf(each -> each.getIndex() != chunk.getIndex());
        chunks.put(chunk.getSnapshotChunkIndex(), chunk);
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        chunks.values().removeIf(each -> each.getIndex() == index);
    }

    @Override
    public void flush() throws IOException {
        write(() -> {
            if (chunks.values().stream().anyMatch(each -> each.getSnapshotChunkCount() == chunks.size())) {
                files.replace(SNAPSHOT, StoredLog.snapshotRecord(chunks.values()));
                snapshot = Entries.snapshot(List.copyOf(chunks.values()));
                chunks.clear();
            }
            files.force(LOG);
            mark(lastIndex(), snapshotIndex());
        });
    }

    /**
     * Writes the Raft files of a single-member cluster with the given state. The old Raft identity stays in effect
     * until the vote file is written.
     */
    void bootstrap(Peer manager, int newTerm, long index, byte[] state) throws IOException {
        RaftGroupMembersView singleMember = MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(0)
                .setMembers(List.of(manager))
                .setVotingMembers(List.of(manager))
                .build();
        persistSnapshotChunk(Entries.chunk(Entries.snapshot(index, newTerm, singleMember, state)));
        flush();
        self = MODELS.createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(manager)
                .setVoting(true)
                .build();
        initial = singleMember;
        term = MODELS.createRaftTermPersistentStateBuilder().setTerm(newTerm).build();
        writeVote();
        files.truncate(LOG, 0);
    }
}
