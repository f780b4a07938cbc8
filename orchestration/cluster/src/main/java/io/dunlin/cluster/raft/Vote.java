package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import java.io.IOException;
import java.util.Optional;

/**
 * The content of the file {@value #FILE}: a manager's Raft identity, its current term and the candidate that it voted
 * for.
 */
record Vote(
        String swarm, RaftEndpointPersistentState self, RaftGroupMembersView initial, RaftTermPersistentState term) {
    static final String FILE = "vote";

    /**
     * Reads the Raft vote file.
     *
     * @return the vote, or empty if the manager has never participated in Raft
     * @throws CorruptLogException if the file is corrupt, or is missing although there is a log
     */
    static Optional<Vote> read(ManagerFiles files) throws IOException {
        Optional<Vote> vote = WriteAheadLog.single(files, FILE, Vote::parse);
        if (vote.isEmpty() && files.size(StoredLog.LOG) + files.size(StoredLog.SNAPSHOT) > 0) {
            throw new CorruptLogException(FILE, "is missing");
        }
        return vote;
    }

    private static Vote parse(ByteReader in) {
        String swarm = in.string();
        RaftEndpointPersistentState self = MODELS.createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(Peer.read(in))
                .setVoting(in.bool())
                .build();
        RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder()
                .setTerm(in.int32())
                .setVotedFor(in.bool() ? Peer.read(in) : null)
                .build();
        RaftGroupMembersView initial = Entries.readMembers(in);
        if (initial.getMembers().isEmpty()) {
            throw new MalformedBytesException("the initial Raft membership is empty");
        }
        return new Vote(swarm, self, initial, term);
    }

    void write(ManagerFiles files) throws IOException {
        RaftEndpoint votedFor = term.getVotedFor();
        var out = new ByteWriter().string(swarm);
        Peer.write(out, self.getLocalEndpoint());
        out.bool(self.isVoting()).int32(term.getTerm()).bool(votedFor != null);
        if (votedFor != null) {
            Peer.write(out, votedFor);
        }
        Entries.write(out, initial);
        files.replace(FILE, WriteAheadLog.record(out.toBytes()));
    }

    RaftIdentity identity() {
        return new RaftIdentity(swarm, (Peer) initial.getMembers().iterator().next(), (Peer) self.getLocalEndpoint());
    }
}
