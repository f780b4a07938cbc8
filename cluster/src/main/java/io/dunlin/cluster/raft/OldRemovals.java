package io.dunlin.cluster.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a manager start that was removed and added again: the leader does so with one that was silent while it joined. MicroRaft 0.9 ends a member for good when it applies its
 * removal from its own log, also if a later entry adds it again.
 */
final class OldRemovals {
    private OldRemovals() {}

    /**
     * Replaces each removal that was taken back by an entry that changes nothing. Each change of members lists all of them, so the later one is enough, also for a manager
     * that gets these entries from here.
     *
     * @param entries of the log, in their order
     */
    static List<LogEntry> leftOut(List<LogEntry> entries, RaftEndpoint self) {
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
                                    .setOperation(Entries.NewTerm.ONE)
                                    .build());
                }
                isAddedLater |= isMember;
            }
        }
        return all;
    }
}
