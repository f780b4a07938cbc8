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

/** What managers agree on, as one of them has it, and how it is changed. Any thread. */
public interface Agreement {
    /** Looks at this manager's copy, which may be behind the leader's. */
    <T> T read(Function<ClusterState, T> question) throws IOException;

    /**
     * Returns once this manager has everything again that it had before it started. Where too few managers are there to say what of that counts, it returns after a
     * moment, with what it has.
     */
    void catchUp() throws IOException;

    /** Waits for something that was decided: this manager may be a moment behind the one that leads. */
    <T> T find(Function<ClusterState, Optional<T>> question) throws IOException;

    /**
     * Has something changed.
     *
     * @throws io.dunlin.cluster.rpc.Refused if nothing can be decided
     */
    Outcome change(Command command) throws IOException;

    /** The node whose manager leads, as far as this one knows. */
    Optional<String> leader();

    /** Whether a failure, such as a full disk, keeps this manager from voting and committing. Meanwhile its state can be read, but may be stale. */
    default boolean isStopped() {
        return false;
    }

    /**
     * Looks for signs of life of nodes that gossip misses: each manager has them ask again. Takes half a second.
     *
     * @return those of the nodes that some manager hears
     */
    Set<String> heard(Set<String> nodes) throws IOException;

    /**
     * Asks a node something that it alone knows. What it is asked and what it answers is between those two: {@link SwarmPart#answer}.
     *
     * @param node its id
     * @throws IOException if it does not answer in time
     */
    byte[] ask(String node, byte[] question, Duration limit) throws IOException;

    /** The nodes of other managers that this one does not hear. */
    Collection<String> silent();

    /** Encrypts the content of a secret for a {@link io.dunlin.cluster.state.SecretEntry} of this name. */
    String seal(String name, byte[] secret) throws IOException;
}
