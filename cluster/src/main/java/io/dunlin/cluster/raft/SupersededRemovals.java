package io.dunlin.cluster.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a manager restart after it was removed from Raft and added again, which the leader does with an unresponsive
 * learner. MicroRaft 0.9 terminates a member when it replays its own removal, even if a later entry adds it again.
 */
final class SupersededRemovals {
    private SupersededRemovals() {}

    /**
     * Replaces each superseded removal of this member with a no-op. Every membership change lists all members, so the
     * later change is sufficient, even for a follower that receives these entries from this manager.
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
