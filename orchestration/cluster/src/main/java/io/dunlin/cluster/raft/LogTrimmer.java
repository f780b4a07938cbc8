package io.dunlin.cluster.raft;

import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import java.lang.reflect.Method;

/**
 * Drops entries from MicroRaft's in-memory log after a snapshot. MicroRaft 0.9 has no public API for this. Trimming is
 * needed for two reasons:
 * <ul>
 *   <li>MicroRaft retains a tenth of the snapshot interval (1,000 entries), regardless of their size.
 *   <li>If the previous snapshot is more recent than that, MicroRaft moves the start of its log backwards, over entries
 *       that it has already dropped. A leader then throws an exception on every heartbeat to a follower that needs one
 *       of those entries.
 * </ul>
 */
final class LogTrimmer {
    private final RaftLog log;
    private final Method truncate;

    /**
     * Looks up MicroRaft's internal truncation method, and fails fast if this MicroRaft version lacks it. MicroRaft is
     * an automatic module, so it is open to reflection.
     */
    LogTrimmer(RaftNode node) {
        this.log = ((RaftNodeImpl) node).state().log();
        try {
            this.truncate = RaftLog.class.getDeclaredMethod("truncateLogEntriesUntil", long.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("unsupported MicroRaft version: expected 0.9", e);
        }
        truncate.setAccessible(true);
    }

    /**
     * Drops the in-memory log entries up to the given index, which the snapshot must cover. Must be called on the
     * manager's thread.
     */
    void dropUntil(long index) {
        try {
            var _ = truncate.invoke(log, index);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot trim the in-memory Raft log up to index " + index, e);
        }
    }
}
