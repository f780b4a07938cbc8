package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A node's connection to its swarm: it receives assignments from the managers and sends them requests. Thread-safe. */
public interface ClusterMember {
    /** Returns this node's ID. A temporary node gets a new one when it joins again. */
    String node();

    /** Returns this node's current key, certificate and trusted root CAs; empty in a swarm without certificates. */
    default Optional<Credentials> credentials() {
        return Optional.empty();
    }

    /** Returns this node's latest assignments; empty until the first ones arrive. */
    Optional<Assignments> assignments();

    /**
     * Adds a listener, which is called immediately with the current assignments and then on every change. The listener
     * must not block waiting for this node.
     */
    void addListener(Consumer<Assignments> listener);

    void removeListener(Consumer<Assignments> listener);

    /**
     * Waits until this node's assignments satisfy a condition, and returns them.
     *
     * @param condition the predicate that the assignments must satisfy
     * @throws IOException if the timeout expires
     */
    default Assignments await(Predicate<Assignments> condition, Duration timeout) throws IOException {
        var found = new CompletableFuture<Assignments>();
        Consumer<Assignments> listener = assignments -> {
            if (condition.test(assignments)) {
                found.complete(assignments);
            }
        };
        addListener(listener);
        try {
            return found.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    "timed out waiting for an update from the managers"
                            + (problem().isEmpty() ? "" : ": " + problem()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            removeListener(listener);
        }
    }

    /**
     * Sets the handler for the managers' queries to this node ({@link ClusterStore#queryNode}). Each query runs on its own
     * thread.
     */
    void setQueryHandler(UnaryOperator<byte[]> handler);

    List<InetSocketAddress> managers();

    /** Returns the gossip addresses of a few members that this node has seen, also before a restart. They are unresolved. */
    default List<InetSocketAddress> rememberedMembers() {
        return List.of();
    }

    /** Returns the addresses besides the managers' own at which this node can reach the swarm. They are unresolved. */
    default List<InetSocketAddress> entryPoints() {
        return List.of();
    }

    /**
     * Remembers the addresses of members that this node has reached, because they can connect it to a manager.
     *
     * @param hasRoamed whether this host's address has changed, which breaks the connections to the managers silently
     */
    default void onLinksChanged(List<InetSocketAddress> members, boolean hasRoamed) {}

    /** Sets the source of the members through which a worker reaches its managers when all of its own addresses fail. */
    default void setDetours(Supplier<List<InetSocketAddress>> members) {}

    /** Returns a manager's address; empty if it is unknown. */
    Optional<InetSocketAddress> find(String manager);

    /** Returns whether the swarm has removed this node for good, so that it does not join again by itself. */
    boolean isRemoved();

    /**
     * Returns whether the managers have found that another process had this node's identity first. This lasts until the
     * process exits, and {@link #change} then rejects every command.
     */
    default boolean isClone() {
        return false;
    }

    /**
     * Returns whether this process is a clone, or has restarted too recently for the managers to tell. Until then, it
     * must neither start tasks nor report on them.
     */
    default boolean mayBeClone() {
        return false;
    }

    /**
     * Returns an error message if this node cannot reach the managers or cannot run its local manager. Returns an empty
     * string if the node is healthy.
     */
    String problem();

    /** Returns why this node cannot write its files, or an empty string if it can. Does not block. */
    default String storageProblem() {
        return "";
    }

    /** Returns {@link #problem} and {@link #storageProblem} together. */
    default String anyProblem() {
        return Stream.of(problem(), storageProblem())
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Finds out whether the node's disk has room for a task, and updates {@link #storageProblem}. */
    default void checkStorage() {}

    /** Returns whether this node can reach a manager. Unlike {@link #problem}, this ignores local faults. */
    boolean reachesManagers();

    /**
     * Returns the manager running on this node. Returns empty if the node is a worker or the manager has not started
     * yet.
     */
    Optional<? extends ClusterStore> manager();

    /**
     * Returns the manager running on this node, after waiting for it to replay its Raft log.
     *
     * @throws RejectedException if this node is not a manager
     */
    default ClusterStore requireManager() throws IOException {
        Optional<? extends ClusterStore> local = manager();
        if (local.isEmpty()) {
            throw new RejectedException("this node is not a swarm manager: workers can neither view nor change"
                    + " the swarm. Run the command on one of the managers, "
                    + managers().stream()
                            .map(each -> each.getHostString() + ":" + each.getPort())
                            .toList()
                    + ", or promote this node from one of them");
        }
        local.get().catchUp();
        return local.get();
    }

    /**
     * Commits a command and returns its outcome.
     *
     * @throws RejectedException if the managers do not accept it from this node, or have no quorum
     * @throws IOException if no manager is reachable; the command may or may not have taken effect
     */
    Outcome change(Command command) throws IOException;

    /**
     * Looks up a network, whether or not this node has joined it.
     *
     * @throws RejectedException if the network does not exist
     */
    NetworkEntry network(String name) throws IOException;

    /**
     * Fetches the content of a secret from any manager. No quorum is required.
     *
     * @throws RejectedException unless a task that uses the secret is assigned to this node
     */
    byte[] secret(String name) throws IOException;
}
