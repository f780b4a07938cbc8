package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;

/** Turns one manager into a single-member Raft cluster, to recover after the quorum has been lost permanently. */
public final class ForceNewCluster {
    /**
     * The number of Raft log indexes to skip. The gap is needed because workers ignore a manager whose log index is
     * lower than the last one they saw. That index may be higher than any that this manager has stored.
     */
    private static final long INDEX_GAP = 1_000_000;

    private ForceNewCluster() {}

    /**
     * Creates the files of a single-member cluster from a restored state.
     *
     * @param index the log index that the state reflects
     * @return the Raft identity with which to start the manager
     */
    public static RaftIdentity bootstrap(ManagerFiles files, ClusterState state, Peer self, long index)
            throws IOException {
        ManagerStore.clear(files);
        new ManagerStore(files, state.swarm(), 0).bootstrap(self, 1, index + INDEX_GAP, state.toBytes());
        return new RaftIdentity(state.swarm(), self, self);
    }

    /**
     * Converts a stopped manager's Raft files into those of a single-member cluster. All stored log entries are kept,
     * even uncommitted ones, because their clients never received a failure response. If the operation is interrupted,
     * it can safely be run again. A corrupt vote file is tolerated, because no other voter is left.
     *
     * @param node the ID of this manager's node
     * @return the Raft identity with which to start the manager
     * @throws CorruptLogException if the log has lost data
     */
    public static RaftIdentity takeOver(ManagerFiles files, String node) throws IOException {
        var log = new StoredLog(files);
        StoredLog.Replayed all = log.replay(log.lastIndex(), new InternalErrors(() -> 0));
        ClusterState state = all.state();
        if (state.node(node).isEmpty()) {
            throw new IOException("this node was removed from the swarm: it cannot force a new cluster");
        }
        state.takeOver(node);
        Peer self = state.node(node).map(Peer::of).orElseThrow();
        int term = Math.max(all.term(), votedTerm(files)) + 1;
        new ManagerStore(files, state.swarm(), 0).bootstrap(self, term, log.lastIndex() + INDEX_GAP, state.toBytes());
        return new RaftIdentity(state.swarm(), self, self);
    }

    /**
     * Checks that {@link #takeOver} would find a complete log.
     *
     * @param committed the index of an entry that the log must contain
     * @throws CorruptLogException if the log is incomplete
     */
    public static void verify(ManagerFiles files, long committed) throws IOException {
        new StoredLog(files).requireEntry(committed, "this node has already seen");
    }

    private static int votedTerm(ManagerFiles files) throws IOException {
        try {
            return Vote.read(files).map(vote -> vote.term().getTerm()).orElse(0);
        } catch (CorruptLogException e) {
            // Ignore the corrupt vote file: a single-member Raft group can derive its term from the last log entry.
            return 0;
        }
    }
}
