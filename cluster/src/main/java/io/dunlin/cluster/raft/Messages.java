package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;

/**
 * Encodes and decodes Raft messages: receiver │ type (4) │ swarm │ sender │ term (4) │ type-specific fields. Type
 * numbers may only be appended.
 */
final class Messages {
    private Messages() {}

    /**
     * Encodes a message.
     *
     * @param to the receiver, which is included because messages for a node's previous Raft ID may still be in flight
     */
    static byte[] encode(RaftEndpoint to, RaftMessage message) {
        var out = new ByteWriter();
        Peer.write(out, to);
        switch (message) {
            case AppendEntriesRequest m ->
                begin(out, 1, m)
                        .small(m.getPreviousLogTerm())
                        .number(m.getPreviousLogIndex())
                        .number(m.getCommitIndex())
                        .all(m.getLogEntries(), Entries::write)
                        .number(m.getQuerySequenceNumber())
                        .number(m.getFlowControlSequenceNumber());
            case AppendEntriesSuccessResponse m ->
                begin(out, 2, m)
                        .number(m.getLastLogIndex())
                        .number(m.getQuerySequenceNumber())
                        .number(m.getFlowControlSequenceNumber());
            case AppendEntriesFailureResponse m ->
                begin(out, 3, m)
                        .number(m.getExpectedNextIndex())
                        .number(m.getQuerySequenceNumber())
                        .number(m.getFlowControlSequenceNumber());
            case InstallSnapshotRequest m -> write(begin(out, 4, m), m);
            case InstallSnapshotResponse m ->
                begin(out, 5, m)
                        .number(m.getSnapshotIndex())
                        .small(m.getRequestedSnapshotChunkIndex())
                        .number(m.getQuerySequenceNumber())
                        .number(m.getFlowControlSequenceNumber());
            case PreVoteRequest m -> begin(out, 6, m).small(m.getLastLogTerm()).number(m.getLastLogIndex());
            case PreVoteResponse m -> begin(out, 7, m).flag(m.isGranted());
            case TriggerLeaderElectionRequest m ->
                begin(out, 8, m).small(m.getLastLogTerm()).number(m.getLastLogIndex());
            case VoteRequest m ->
                begin(out, 9, m)
                        .small(m.getLastLogTerm())
                        .number(m.getLastLogIndex())
                        .flag(m.isSticky());
            case VoteResponse m -> begin(out, 10, m).flag(m.isGranted());
            default -> throw new IllegalArgumentException("unsupported MicroRaft message type: " + message.getClass());
        }
        return out.toBytes();
    }

    private static ByteWriter begin(ByteWriter out, int kind, RaftMessage message) {
        out.small(kind).text((String) message.getGroupId());
        Peer.write(out, message.getSender());
        return out.small(message.getTerm());
    }

    private static void write(ByteWriter out, InstallSnapshotRequest message) {
        out.flag(message.isSenderLeader())
                .small(message.getSnapshotTerm())
                .number(message.getSnapshotIndex())
                .small(message.getTotalSnapshotChunkCount())
                .all(message.getSnapshottedMembers(), Peer::write)
                .number(message.getQuerySequenceNumber())
                .number(message.getFlowControlSequenceNumber());
        Entries.write(out, message.getGroupMembersView());
        var chunk = message.getSnapshotChunk();
        out.flag(chunk != null);
        if (chunk != null) {
            Entries.write(out, chunk);
        }
    }

    /**
     * A decoded message.
     *
     * @param to the intended receiver
     */
    record Received(Peer to, RaftMessage message) {}

    /**
     * Decodes a message.
     *
     * @throws MalformedBytes if the bytes are malformed, or were written by a later version
     */
    static Received decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        var to = (Peer) Peer.read(in);
        int kind = in.small();
        String swarm = in.text();
        RaftEndpoint sender = Peer.read(in);
        int term = in.small();
        RaftMessage message = switch (kind) {
            case 1 ->
                MODELS.createAppendEntriesRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setPreviousLogTerm(in.small())
                        .setPreviousLogIndex(in.number())
                        .setCommitIndex(in.number())
                        .setLogEntries(in.all(Entries::read))
                        .setQuerySequenceNumber(in.number())
                        .setFlowControlSequenceNumber(in.number())
                        .build();
            case 2 ->
                MODELS.createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogIndex(in.number())
                        .setQuerySequenceNumber(in.number())
                        .setFlowControlSequenceNumber(in.number())
                        .build();
            case 3 ->
                MODELS.createAppendEntriesFailureResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setExpectedNextIndex(in.number())
                        .setQuerySequenceNumber(in.number())
                        .setFlowControlSequenceNumber(in.number())
                        .build();
            case 4 ->
                MODELS.createInstallSnapshotRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setSenderLeader(in.flag())
                        .setSnapshotTerm(in.small())
                        .setSnapshotIndex(in.number())
                        .setTotalSnapshotChunkCount(in.small())
                        .setSnapshottedMembers(in.all(Peer::read))
                        .setQuerySequenceNumber(in.number())
                        .setFlowControlSequenceNumber(in.number())
                        .setGroupMembersView(Entries.readMembers(in))
                        .setSnapshotChunk(in.flag() ? Entries.readChunk(in) : null)
                        .build();
            case 5 ->
                MODELS.createInstallSnapshotResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setSnapshotIndex(in.number())
                        .setRequestedSnapshotChunkIndex(in.small())
                        .setQuerySequenceNumber(in.number())
                        .setFlowControlSequenceNumber(in.number())
                        .build();
            case 6 ->
                MODELS.createPreVoteRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.small())
                        .setLastLogIndex(in.number())
                        .build();
            case 7 ->
                MODELS.createPreVoteResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.flag())
                        .build();
            case 8 ->
                MODELS.createTriggerLeaderElectionRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.small())
                        .setLastLogIndex(in.number())
                        .build();
            case 9 ->
                MODELS.createVoteRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.small())
                        .setLastLogIndex(in.number())
                        .setSticky(in.flag())
                        .build();
            case 10 ->
                MODELS.createVoteResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.flag())
                        .build();
            default -> throw new MalformedBytes("unknown Raft message type " + kind);
        };
        in.end();
        return new Received(to, message);
    }
}
