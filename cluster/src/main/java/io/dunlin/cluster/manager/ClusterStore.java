package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** One manager's access to the replicated cluster state: local reads, and changes through Raft. Thread-safe. */
public interface ClusterStore {
    /** Reads this manager's replica, which may lag behind the leader's. */
    <T> T read(Function<ClusterState, T> query) throws IOException;

    /**
     * Waits until this manager has applied every log entry that it had stored before it started. Without a quorum to
     * confirm which entries are committed, it returns after a short timeout.
     */
    void catchUp() throws IOException;

    /** Waits until a committed change is visible in this manager's replica, which may lag behind the leader's. */
    <T> T find(Function<ClusterState, Optional<T>> query) throws IOException;

    /**
     * Commits a command through Raft and returns its outcome.
     *
     * @throws io.dunlin.cluster.rpc.Refused if there is no quorum
     */
    Outcome change(Command command) throws IOException;

    /** Returns the id of the Raft leader's node, as far as this manager knows. */
    Optional<String> leader();

    /**
     * Returns whether a failure, such as a full disk, keeps this manager from voting and committing. Its state can
     * still be read, but may be stale.
     */
    default boolean isStopped() {
        return false;
    }

    /**
     * Probes nodes that gossip reports down: every manager makes them poll again. Blocks for up to half a second.
     *
     * @return the ids of the nodes that are in contact with some manager
     */
    Set<String> probe(Set<String> nodes) throws IOException;

    /**
     * Sends a query to a node's agent. The query and the answer are opaque to the managers; see
     * {@link ClusterMember#setQueryHandler}.
     *
     * @param node the node's id
     * @throws IOException if the node does not answer in time
     */
    byte[] queryNode(String node, byte[] query, Duration timeout) throws IOException;

    /** Returns the node ids of the managers that this manager cannot reach. */
    Collection<String> unreachableManagers();

    /** Encrypts the content of a secret for a {@link io.dunlin.cluster.state.SecretEntry} of this name. */
    String seal(String name, byte[] secret) throws IOException;
}
