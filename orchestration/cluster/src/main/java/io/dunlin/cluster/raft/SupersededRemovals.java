package io.dunlin.cluster.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Works around a MicroRaft 0.9 restart problem. An unresponsive learner is removed from the Raft group and later added
 * again. When that member restarts, MicroRaft terminates it on replaying the removal, even though a later log entry
 * adds it back.
 */
final class SupersededRemovals {
    private SupersededRemovals() {}

    /**
     * Replaces each log entry that removes this member with a no-op, if a later entry adds the member again. This is
     * safe even for a follower that receives these entries from this manager, because every membership change lists all
     * members.
     *
     * @param entries the log entries, in order
     */
    static List<LogEntry> replaceWithNoOps(List<LogEntry> entries, RaftEndpoint self) {
        var all = new ArrayList<>(entries);
        boolean isAddedLater = false;
        for (int i = all.size() - 1; i >= 0; i--) {
            LogEntry entry = all.get(i);
            if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
                boolean isMember = change.getMembers().contains(self);
                if (isAddedLater && !isMember) {
                    all.set(
                            i,
                            Entries.MODELS
                                    .createLogEntryBuilder()
                                    .setIndex(entry.getIndex())
                                    .setTerm(entry.getTerm())
                                    .setOperation(Entries.NewTerm.INSTANCE)
                                    .build());
                }
                isAddedLater |= isMember;
            }
        }
        return all;
    }
}
