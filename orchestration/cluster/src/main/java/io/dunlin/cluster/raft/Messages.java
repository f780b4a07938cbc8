package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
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
 * Encodes and decodes Raft messages. The wire format, with sizes in bytes, is: receiver │ type (4) │ swarm │ sender │
 * term (4) │ type-specific fields. Existing type numbers must never change; new ones are appended.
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
                writeHeader(out, 1, m)
                        .int32(m.getPreviousLogTerm())
                        .int64(m.getPreviousLogIndex())
                        .int64(m.getCommitIndex())
                        .list(m.getLogEntries(), Entries::write)
                        .int64(m.getQuerySequenceNumber())
                        .int64(m.getFlowControlSequenceNumber());
            case AppendEntriesSuccessResponse m ->
                writeHeader(out, 2, m)
                        .int64(m.getLastLogIndex())
                        .int64(m.getQuerySequenceNumber())
                        .int64(m.getFlowControlSequenceNumber());
            case AppendEntriesFailureResponse m ->
                writeHeader(out, 3, m)
                        .int64(m.getExpectedNextIndex())
                        .int64(m.getQuerySequenceNumber())
                        .int64(m.getFlowControlSequenceNumber());
            case InstallSnapshotRequest m -> write(writeHeader(out, 4, m), m);
            case InstallSnapshotResponse m ->
                writeHeader(out, 5, m)
                        .int64(m.getSnapshotIndex())
                        .int32(m.getRequestedSnapshotChunkIndex())
                        .int64(m.getQuerySequenceNumber())
                        .int64(m.getFlowControlSequenceNumber());
            case PreVoteRequest m ->
                writeHeader(out, 6, m).int32(m.getLastLogTerm()).int64(m.getLastLogIndex());
            case PreVoteResponse m -> writeHeader(out, 7, m).bool(m.isGranted());
            case TriggerLeaderElectionRequest m ->
                writeHeader(out, 8, m).int32(m.getLastLogTerm()).int64(m.getLastLogIndex());
            case VoteRequest m ->
                writeHeader(out, 9, m)
                        .int32(m.getLastLogTerm())
                        .int64(m.getLastLogIndex())
                        .bool(m.isSticky());
            case VoteResponse m -> writeHeader(out, 10, m).bool(m.isGranted());
            default -> throw new IllegalArgumentException("unsupported MicroRaft message type: " + message.getClass());
        }
        return out.toBytes();
    }

    private static ByteWriter writeHeader(ByteWriter out, int kind, RaftMessage message) {
        out.int32(kind).string((String) message.getGroupId());
        Peer.write(out, message.getSender());
        return out.int32(message.getTerm());
    }

    private static void write(ByteWriter out, InstallSnapshotRequest message) {
        out.bool(message.isSenderLeader())
                .int32(message.getSnapshotTerm())
                .int64(message.getSnapshotIndex())
                .int32(message.getTotalSnapshotChunkCount())
                .list(message.getSnapshottedMembers(), Peer::write)
                .int64(message.getQuerySequenceNumber())
                .int64(message.getFlowControlSequenceNumber());
        Entries.write(out, message.getGroupMembersView());
        var chunk = message.getSnapshotChunk();
        out.bool(chunk != null);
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
     * @throws MalformedBytesException if the bytes are malformed, or were written by a later version
     */
    static Received decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        var to = (Peer) Peer.read(in);
        int kind = in.int32();
        String swarm = in.string();
        RaftEndpoint sender = Peer.read(in);
        int term = in.int32();
        RaftMessage message = switch (kind) {
            case 1 ->
                MODELS.createAppendEntriesRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setPreviousLogTerm(in.int32())
                        .setPreviousLogIndex(in.int64())
                        .setCommitIndex(in.int64())
                        .setLogEntries(in.list(Entries::read))
                        .setQuerySequenceNumber(in.int64())
                        .setFlowControlSequenceNumber(in.int64())
                        .build();
            case 2 ->
                MODELS.createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogIndex(in.int64())
                        .setQuerySequenceNumber(in.int64())
                        .setFlowControlSequenceNumber(in.int64())
                        .build();
            case 3 ->
                MODELS.createAppendEntriesFailureResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setExpectedNextIndex(in.int64())
                        .setQuerySequenceNumber(in.int64())
                        .setFlowControlSequenceNumber(in.int64())
                        .build();
            case 4 ->
                MODELS.createInstallSnapshotRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setSenderLeader(in.bool())
                        .setSnapshotTerm(in.int32())
                        .setSnapshotIndex(in.int64())
                        .setTotalSnapshotChunkCount(in.int32())
                        .setSnapshottedMembers(in.list(Peer::read))
                        .setQuerySequenceNumber(in.int64())
                        .setFlowControlSequenceNumber(in.int64())
                        .setGroupMembersView(Entries.readMembers(in))
                        .setSnapshotChunk(in.bool() ? Entries.readChunk(in) : null)
                        .build();
            case 5 ->
                MODELS.createInstallSnapshotResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setSnapshotIndex(in.int64())
                        .setRequestedSnapshotChunkIndex(in.int32())
                        .setQuerySequenceNumber(in.int64())
                        .setFlowControlSequenceNumber(in.int64())
                        .build();
            case 6 ->
                MODELS.createPreVoteRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.int32())
                        .setLastLogIndex(in.int64())
                        .build();
            case 7 ->
                MODELS.createPreVoteResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.bool())
                        .build();
            case 8 ->
                MODELS.createTriggerLeaderElectionRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.int32())
                        .setLastLogIndex(in.int64())
                        .build();
            case 9 ->
                MODELS.createVoteRequestBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setLastLogTerm(in.int32())
                        .setLastLogIndex(in.int64())
                        .setSticky(in.bool())
                        .build();
            case 10 ->
                MODELS.createVoteResponseBuilder()
                        .setGroupId(swarm)
                        .setSender(sender)
                        .setTerm(term)
                        .setGranted(in.bool())
                        .build();
            default -> throw new MalformedBytesException("unknown Raft message type " + kind);
        };
        in.requireEnd();
        return new Received(to, message);
    }
}
