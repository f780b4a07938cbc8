package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.Refused;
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
import java.util.function.UnaryOperator;

/** A node's part in a swarm: what it hears from managers, and how it asks them. Any thread. */
public interface SwarmPart {
    /** This node's id. */
    String node();

    /** What this node has heard last; empty until it has heard from a manager for the first time. */
    Optional<Assignments> news();

    /** Adds a listener. It hears at once what this node knows, and later each change, on a thread that must not wait for this node. */
    void listen(Consumer<Assignments> listener);

    /** Removes a listener. */
    void ignore(Consumer<Assignments> listener);

    /**
     * Waits for news.
     *
     * @param isSo what they have to say
     * @throws IOException if that does not come in time
     */
    default Assignments await(Predicate<Assignments> isSo, Duration limit) throws IOException {
        var found = new CompletableFuture<Assignments>();
        Consumer<Assignments> listener = news -> {
            if (isSo.test(news)) {
                found.complete(news);
            }
        };
        listen(listener);
        try {
            return found.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no news from the managers" + (trouble().isEmpty() ? "" : ": " + trouble()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            ignore(listener);
        }
    }

    /** Has questions of managers to this node ({@link Agreement#ask}) answered so from now on, each on a thread of its own. */
    void answer(UnaryOperator<byte[]> answers);

    /** Where managers are. */
    List<InetSocketAddress> managers();

    /** Where a manager is; empty: nobody knows for now. */
    Optional<InetSocketAddress> find(String manager);

    /** Whether the swarm has removed this node, for good. */
    boolean isRemoved();

    /** Says why this node hears nothing from managers, or cannot be one; empty if all is well. */
    String trouble();

    /** This node as a manager; empty: it is none, or not yet. */
    Optional<? extends Agreement> manager();

    /**
     * This node as a manager, for those who need one.
     *
     * @throws Refused if it is none
     */
    default Agreement requireManager() throws IOException {
        Optional<? extends Agreement> here = manager();
        if (here.isEmpty()) {
            throw new Refused("this node is not a swarm manager: workers can neither view nor change"
                    + " the swarm. Ask one of the managers, "
                    + managers().stream()
                            .map(each -> each.getHostString() + ":" + each.getPort())
                            .toList()
                    + ", or promote this node there");
        }
        here.get().catchUp();
        return here.get();
    }

    /**
     * Has something changed.
     *
     * @throws Refused if managers do not take it from this node, or cannot decide
     * @throws IOException if no manager is reached: whether it was done is open
     */
    Outcome change(Command command) throws IOException;

    /**
     * Finds a network, whether this node takes part in it or not.
     *
     * @throws Refused if there is none
     */
    NetworkEntry network(String name) throws IOException;

    /**
     * Asks any manager for the content of a secret. That needs no quorum.
     *
     * @throws Refused unless this node is to run a task that gets it
     */
    byte[] secret(String name) throws IOException;
}
