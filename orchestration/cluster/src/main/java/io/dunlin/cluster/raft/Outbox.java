package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.util.List;

/**
 * Encodes and sends MicroRaft's messages. MicroRaft limits an AppendEntries batch only by entry count, so this class
 * also truncates it to a size limit. The follower acknowledges the entries that it received, and the leader continues
 * from there.
 */
record Outbox(Consensus.Sender sender, long batchBytes) implements Transport {
    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        RaftMessage bounded = message instanceof AppendEntriesRequest append ? bounded(append) : message;
        sender.send((Peer) target, Messages.encode(target, bounded));
    }

    private RaftMessage bounded(AppendEntriesRequest append) {
        List<LogEntry> entries = append.getLogEntries();
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += Entries.size(entries.get(i).getOperation());
            if (bytes > batchBytes && i > 0) {
                return withEntries(append, entries.subList(0, i));
            }
        }
        return append;
    }

    private static RaftMessage withEntries(AppendEntriesRequest append, List<LogEntry> entries) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(append.getGroupId())
                .setSender(append.getSender())
                .setTerm(append.getTerm())
                .setPreviousLogTerm(append.getPreviousLogTerm())
                .setPreviousLogIndex(append.getPreviousLogIndex())
                .setCommitIndex(append.getCommitIndex())
                .setLogEntries(entries)
                .setQuerySequenceNumber(append.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(append.getFlowControlSequenceNumber())
                .build();
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true; // Always report peers as reachable: a message that cannot be sent is simply dropped.
    }
}
