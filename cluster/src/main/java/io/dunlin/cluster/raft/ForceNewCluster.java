package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;

/** Has one manager go on alone, when so many others are lost for good that nothing can be decided with them. */
public final class ForceNewCluster {
    /** Workers may have heard of more than was kept, and listen to no manager that is behind that. */
    private static final long GAP = 1_000_000;

    private ForceNewCluster() {}

    /**
     * Makes the files of a manager that begins alone, with the state of a swarm that was kept elsewhere.
     *
     * @param index of the managers' log, up to which the state has everything
     * @return the seat to start it with
     */
    public static Seat begin(ManagerFiles files, ClusterState state, Peer self, long index) throws IOException {
        ManagerStore.clear(files);
        new ManagerStore(files, state.swarm(), 0).begin(self, 1, index + GAP, state.toBytes());
        return new Seat(state.swarm(), self, self);
    }

    /**
     * Makes the files of a manager that has ended those of one that founded the swarm alone. It keeps all that it has on its disk, also what was still open: whoever asked
     * for that has not heard that it failed. Who is killed in between begins again. A damaged vote is no obstacle, because no other voter is left.
     *
     * @param node the id of this manager's node
     * @return the seat to start it with
     * @throws DamagedLog if its log has lost something
     */
    public static Seat takeOver(ManagerFiles files, String node) throws IOException {
        var log = new StoredLog(files);
        StoredLog.Replayed all = log.replay(log.lastIndex(), new InternalErrors(() -> 0));
        ClusterState state = all.state();
        if (state.node(node).isEmpty()) {
            throw new IOException("this node was removed from the swarm: it cannot go on with it");
        }
        state.takeOver(node);
        Peer self = state.node(node).map(Peer::of).orElseThrow();
        int term = Math.max(all.term(), votedTerm(files)) + 1;
        new ManagerStore(files, state.swarm(), 0).begin(self, term, log.lastIndex() + GAP, state.toBytes());
        return new Seat(state.swarm(), self, self);
    }

    /**
     * Checks that {@link #takeOver} would find a complete log.
     *
     * @param committed the index of an entry that the log must have
     * @throws DamagedLog if it would not
     */
    public static void verify(ManagerFiles files, long committed) throws IOException {
        new StoredLog(files).requireEntry(committed, "this node has already seen");
    }

    private static int votedTerm(ManagerFiles files) throws IOException {
        try {
            return Vote.read(files).map(vote -> vote.term().getTerm()).orElse(0);
        } catch (DamagedLog e) {
            return 0; // The term of the last entry is enough for a group of one.
        }
    }
}
