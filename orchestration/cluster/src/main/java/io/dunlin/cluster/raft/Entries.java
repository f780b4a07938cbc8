package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.microraft.MembershipChangeMode;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import java.util.List;

/** Encodes and decodes Raft log entries and snapshots. */
final class Entries {
    static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private static final int OVERHEAD_BYTES = 40;

    private Entries() {}

    /** The no-op log entry that a new leader appends at the start of its term. */
    record NewTerm() {
        static final NewTerm INSTANCE = new NewTerm();
    }

    static void write(ByteWriter out, LogEntry entry) {
        out.int64(entry.getIndex()).int32(entry.getTerm());
        switch (entry.getOperation()) {
            case NewTerm _ -> out.int32(0);
            case Payload payload -> out.int32(1).byteArray(payload.bytes());
            case UpdateRaftGroupMembersOp change -> {
                out.int32(2)
                        .list(change.getMembers(), Peer::write)
                        .list(change.getVotingMembers(), Peer::write)
                        .constant(change.getMode());
                Peer.write(out, change.getEndpoint());
            }
            case Object other -> throw new IllegalArgumentException("unsupported log entry type: " + other.getClass());
        }
    }

    static LogEntry read(ByteReader in) {
        long index = in.int64();
        int term = in.int32();
        int kind = in.int32();
        Object operation = switch (kind) {
            case 0 -> NewTerm.INSTANCE;
            case 1 -> Payload.of(in.byteArray());
            case 2 ->
                MODELS.createUpdateRaftGroupMembersOpBuilder()
                        .setMembers(in.list(Peer::read))
                        .setVotingMembers(in.list(Peer::read))
                        .setMode(in.constant(MembershipChangeMode.class))
                        .setEndpoint(Peer.read(in))
                        .build();
            default -> throw new MalformedBytesException("unknown log entry type " + kind);
        };
        return MODELS.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(operation)
                .build();
    }

    /** Returns the approximate serialized size of a Raft log entry, in bytes. */
    static int size(Object operation) {
        return OVERHEAD_BYTES + (operation instanceof Payload payload ? payload.bytes().length : 0);
    }

    /** Creates a snapshot with a single chunk. Snapshots are never split. */
    static SnapshotEntry snapshot(long index, int term, RaftGroupMembersView members, byte[] state) {
        return snapshot(List.of(MODELS.createSnapshotChunkBuilder()
                .setIndex(index)
                .setTerm(term)
                .setSnapshotChunkIndex(0)
                .setSnapshotChunkCount(1)
                .setOperation(state)
                .setGroupMembersView(members)
                .build()));
    }

    static SnapshotEntry snapshot(List<SnapshotChunk> chunks) {
        SnapshotChunk first = chunks.getFirst();
        return MODELS.createSnapshotEntryBuilder()
                .setIndex(first.getIndex())
                .setTerm(first.getTerm())
                .setSnapshotChunks(chunks)
                .setGroupMembersView(first.getGroupMembersView())
                .build();
    }

    static SnapshotChunk chunk(SnapshotEntry snapshot) {
        return (SnapshotChunk) ((List<?>) snapshot.getOperation()).getFirst();
    }

    static void write(ByteWriter out, RaftGroupMembersView members) {
        out.int64(members.getLogIndex())
                .list(members.getMembers(), Peer::write)
                .list(members.getVotingMembers(), Peer::write);
    }

    static RaftGroupMembersView readMembers(ByteReader in) {
        return MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(in.int64())
                .setMembers(in.list(Peer::read))
                .setVotingMembers(in.list(Peer::read))
                .build();
    }

    static void write(ByteWriter out, SnapshotChunk chunk) {
        out.int64(chunk.getIndex())
                .int32(chunk.getTerm())
                .int32(chunk.getSnapshotChunkIndex())
                .int32(chunk.getSnapshotChunkCount())
                .byteArray((byte[]) chunk.getOperation());
        write(out, chunk.getGroupMembersView());
    }

    static SnapshotChunk readChunk(ByteReader in) {
        return MODELS.createSnapshotChunkBuilder()
                .setIndex(in.int64())
                .setTerm(in.int32())
                .setSnapshotChunkIndex(in.int32())
                .setSnapshotChunkCount(in.int32())
                .setOperation(in.byteArray())
                .setGroupMembersView(readMembers(in))
                .build();
    }
}
