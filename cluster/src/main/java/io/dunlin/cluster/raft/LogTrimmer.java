package io.dunlin.cluster.raft;

import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import java.lang.reflect.Method;

/**
 * Drops entries from MicroRaft's in-memory log after a snapshot. MicroRaft 0.9 has no public way to do this, and it is needed for two reasons:
 *
 * <ul>
 *   <li>It keeps a tenth of the snapshot interval, a thousand entries, whatever their size.
 *   <li>If the previous snapshot is closer than that, it moves the start of its log backwards, over entries that it has dropped. A leader then throws on every
 *       heartbeat to a follower that needs one of them.
 * </ul>
 */
final class LogTrimmer {
    private final RaftLog log;
    private final Method truncate;

    /** Fails at once with a version of MicroRaft that lacks the method. Its jar is an automatic module, which is open to reflection. */
    LogTrimmer(RaftNode node) {
        this.log = ((RaftNodeImpl) node).state().log();
        try {
            this.truncate = RaftLog.class.getDeclaredMethod("truncateLogEntriesUntil", long.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("this program needs MicroRaft 0.9", e);
        }
        truncate.setAccessible(true);
    }

    /** Drops the entries up to an index that the snapshot covers. Must be called on the manager's thread. */
    void dropUntil(long index) {
        try {
            var _ = truncate.invoke(log, index);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot drop the entries up to " + index, e);
        }
    }
}
