package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.SecretEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * A manager's interface to the replicated cluster state. Reads are served from the local replica, and writes go through
 * Raft. Thread-safe.
 */
public interface ClusterStore {
    /** Reads this manager's replica, which may lag behind the leader's. */
    <T> T read(Function<ClusterState, T> query) throws IOException;

    /**
     * Waits until this manager has applied every Raft log entry that was on disk at startup. If there is no quorum to
     * confirm which entries are committed, this method returns after a short timeout.
     */
    void catchUp() throws IOException;

    /**
     * Repeats a query against the local replica until it returns a value. Use this only to wait for a committed
     * change that no later one undoes. Any other is read back after {@link #changeAndCatchUp}.
     */
    <T> T find(Function<ClusterState, Optional<T>> query) throws IOException;

    /**
     * Commits a command through Raft and returns its outcome. If the command needs a higher state format level, the
     * swarm is {@linkplain #raiseLevel raised} first.
     *
     * @throws io.dunlin.cluster.rpc.RejectedException if there is no quorum
     */
    Outcome change(Command command) throws IOException;

    /**
     * Works like {@link #change}, and then waits until this manager's replica has the change, or the changes that made
     * the command {@linkplain Outcome.Reason#STALE stale}. The default suits a replica that never lags.
     */
    default Outcome changeAndCatchUp(Command command) throws IOException {
        return change(command);
    }

    /**
     * Raises the swarm's state format level if {@link ClusterState#levelToRaise} says so. The outcome is a rejection if
     * some managers do not support the level, and names them.
     */
    default Outcome raiseLevel() throws IOException {
        OptionalInt level = read(ClusterState::levelToRaise);
        if (level.isEmpty()) {
            return Outcome.DONE;
        }
        Outcome outcome = change(new Command.RaiseLevel(level.getAsInt()));
        if (outcome instanceof Outcome.Done) {
            var _ = find(state -> Optional.of(state.level()).filter(applied -> applied >= level.getAsInt()));
        }
        return outcome;
    }

    StateListeners stateListeners();

    /** Returns the node ID of the current Raft leader, or empty if this manager knows of none. */
    Optional<String> leader();

    /**
     * Returns whether a failure, such as a full disk, prevents this manager from voting and committing. Its replica can
     * still be read, but may be stale.
     */
    default boolean isStopped() {
        return false;
    }

    /**
     * Checks the liveness of nodes that gossip reports down. Every manager completes the pending long-poll requests of
     * these nodes and checks whether they poll again. Blocks for up to half a second.
     *
     * @return the IDs of the nodes that are in contact with at least one manager
     */
    Set<String> probe(Set<String> nodes) throws IOException;

    /**
     * Sends a query to a node's agent and returns the reply. Both are opaque to the managers; see
     * {@link ClusterMember#setQueryHandler}.
     *
     * @param node the node's ID
     * @throws IOException if the node does not reply in time
     */
    byte[] queryNode(String node, byte[] query, Duration timeout) throws IOException;

    /** Returns the node IDs of the managers that this manager cannot reach. */
    Collection<String> unreachableManagers();

    /** Returns whether a manager counts toward the quorum. A new one does so only when it has received the Raft log. */
    boolean isVoter(String node);

    /**
     * Encrypts a secret's content for storage in the {@link SecretEntry} with the given name.
     */
    String encryptSecret(String name, byte[] secret) throws IOException;

    /**
     * Returns the content of a config or of registry credentials. The content of an ordinary secret is available only to
     * the nodes whose tasks use it.
     *
     * @throws io.dunlin.cluster.rpc.RejectedException if the entry is an ordinary secret
     */
    byte[] decrypt(SecretEntry entry) throws IOException;

    /** Returns whether an entry, which may be an ordinary secret, has the given content. */
    boolean hasContent(SecretEntry entry, byte[] content) throws IOException;
}
