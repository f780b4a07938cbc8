package io.dunlin.daemon.lifecycle;

import io.dunlin.daemon.config.InterfaceAddress;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The node that {@code overlay-node run} keeps running. Where its file names an interface, it moves along when that gets another address, also while it is
 * still starting: it ends, and starts anew there with all that it had, commands' networks and endpoints among it. Workloads keep their addresses.
 */
public final class NodeSupervisor implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration GOODBYE = Duration.ofSeconds(2);

    /** Starts a node, and returns before its endpoints are up; empty if the interface has another address than the plan by now. */
    @FunctionalInterface
    interface Start {
        Optional<RunningNode> at(NodePlan plan);
    }

    private final Start start;
    private final Function<NodePlan, Optional<GossipConfig>> gossip;
    private final Supplier<NodePlan> file;
    private final Consumer<String> steps;

    // written under the lock
    private volatile NodePlan plan;
    private volatile RunningNode running;
    private volatile boolean isDown; // it has left one address, and has not started at the next

    private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread follower = Thread.ofVirtual().name("address-follower").unstarted(this::follow);

    /**
     * Starts it.
     *
     * @param file reads the node's file again
     * @param gossip how the node of a plan gossips; empty: it does not
     */
    NodeSupervisor(
            NodePlan plan,
            Supplier<NodePlan> file,
            Start start,
            Function<NodePlan, Optional<GossipConfig>> gossip,
            Consumer<String> steps) {
        this.start = start;
        this.gossip = gossip;
        this.file = file;
        this.steps = steps;
        this.plan = plan;
        this.running = start(plan, UnaryOperator.identity());
    }

    /** The node as it runs now. */
    RunningNode running() {
        return running;
    }

    /** Starts the node by a plan, and where the interface gets another address at that moment, by a new one. */
    private RunningNode start(NodePlan first, UnaryOperator<NodePlan> completed) {
        NodePlan next = first;
        Optional<RunningNode> started = start.at(next);
        while (started.isEmpty()) {
            next = completed.apply(file.get());
            started = start.at(next);
        }
        plan = next;
        return started.get();
    }

    /** Begins to look at the interface, if the file names one. */
    void startFollowing() {
        awaitReady(running);
        follower.start();
    }

    private void awaitReady(RunningNode started) {
        Thread.ofVirtual().name("readiness").start(() -> {
            try {
                if (started.awaitReady()) {
                    ready.complete(null);
                }
            } catch (BadInput e) {
                if (!ready.completeExceptionally(e)) {
                    steps.accept(e.getMessage());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Returns when the node is ready, wherever it has moved meanwhile.
     *
     * @throws BadInput as {@link RunningNode#awaitReady}
     */
    public void awaitReady() throws InterruptedException {
        try {
            ready.get();
        } catch (ExecutionException e) {
            throw unchecked(e);
        }
    }

    /**
     * The same, for so long at most.
     *
     * @throws BadInput as {@link RunningNode#awaitReady}
     */
    public void awaitReady(Duration longest) throws InterruptedException {
        try {
            ready.get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            // it will be ready later
        } catch (ExecutionException e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(ExecutionException e) {
        return e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
    }

    /** As {@link RunningNode#reload}, after a move that is under way. */
    void reload(String why) {
        runningUnlessDown().ifPresent(node -> node.reload(why));
    }

    /** Waits for a move in progress and returns the node, or empty if it has not started at its new address. That start reads the file again. */
    synchronized Optional<RunningNode> runningUnlessDown() {
        return isDown ? Optional.empty() : Optional.of(running);
    }

    private void follow() {
        Optional<String> device = plan.device();
        try {
            while (device.isPresent() && !closed.await(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                followOnce(device.get());
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    private void followOnce(String device) throws InterruptedException {
        IpAddress before = Objects.requireNonNull(plan.node().dataPath());
        if (InterfaceAddress.find(device).isEmpty() || InterfaceAddress.has(device, before) && !isDown) {
            return;
        }
        try {
            move(before, device);
            awaitReady(running);
        } catch (BadInput e) {
            if (closed.getCount() > 0) {
                steps.accept("it does not move yet: " + e.getMessage());
            }
        }
    }

    private synchronized void move(IpAddress from, String device) throws InterruptedException {
        if (closed.getCount() == 0) {
            throw new InterruptedException("closed");
        }
        UnaryOperator<NodePlan> completed = running::withCommands;
        NodePlan next = completed.apply(file.get());
        end("node " + next.node().name() + " moves from " + from + " to "
                + next.node().dataPath() + ", which " + device + " has now");
        Optional<GossipConfig> known = gossip.apply(next);
        if (known.isPresent()) {
            leave(known.get());
        }
        running = start(next, completed);
        isDown = false;
    }

    private void end(String why) {
        steps.accept(why);
        isDown = true;
        try {
            running.close();
        } catch (IOException e) {
            steps.accept("something was left behind: " + e.getMessage());
        }
    }

    /** Ends the node, and starts it anew with all that it had. */
    void restart(String why) {
        synchronized (this) {
            if (closed.getCount() == 0) {
                return;
            }
            UnaryOperator<NodePlan> completed = running::withCommands;
            NodePlan next = completed.apply(file.get());
            end("node " + next.node().name() + " starts anew: " + why);
            running = start(next, completed);
            isDown = false;
        }
        awaitReady(running);
    }

    /**
     * Has the cluster know that the node left its old address, from where it can say nothing any more. Until it is known to have left or failed, its name
     * is believed nowhere else.
     */
    private static void leave(GossipConfig config) throws InterruptedException {
        try (var gossip = Gossip.start(config)) {
            long begin = System.nanoTime();
            while (gossip.members().size() < 2 && System.nanoTime() - begin < GOODBYE.toNanos()) {
                Thread.sleep(Duration.ofMillis(20));
            }
            gossip.leave(GOODBYE).join();
        } catch (IOException e) {
            // the node says the same when it starts
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        follower.interrupt(); // it may wait for an address, for ever
        synchronized (this) {
            running.close();
        }
    }
}
