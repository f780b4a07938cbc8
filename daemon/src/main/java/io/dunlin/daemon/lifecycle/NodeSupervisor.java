package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.links.routing.RoutedGossip;
import io.dunlin.links.routing.RoutingOptions;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.Reachability;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.overlay.seeds.SeedProbe;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Supervises the daemon's node. If the configuration specifies a network interface and that interface's address
 * changes, even during startup, the node is restarted on the new address. The desired state is preserved, including
 * networks and endpoints created from the command line, and workloads keep their addresses. An outbound-only node
 * needs no restart.
 */
public final class NodeSupervisor implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(NodeSupervisor.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

    private final Function<NodePlan, Optional<RunningNode>> start;
    private final Function<NodePlan, Optional<GossipConfig>> gossip;
    private final BiPredicate<NodePlan, Boolean> hasBetterAddress;
    private final Supplier<NodePlan> file;
    private final Consumer<String> log;

    // Written while holding this object's lock.
    private volatile NodePlan plan;
    private volatile RunningNode running;
    private volatile boolean isDown; // true after the node has stopped for a restart, until it has started again

    private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
    private final Flag closed = new Flag();
    private final Supervisor threads;
    private final Loop addressMonitor;

    /**
     * Starts the node.
     *
     * @param file rereads the configuration file
     * @param start starts a node without waiting for its endpoints, or returns empty if the interface no longer has the
     *     configured data-path address
     * @param gossip extracts the gossip settings from a node configuration, or returns empty if gossip is disabled
     * @param hasBetterAddress tests whether the node should move for another reason than its interface's new address,
     *     given whether it is outbound-only
     */
    NodeSupervisor(
            Supervisor threads,
            NodePlan plan,
            Supplier<NodePlan> file,
            Function<NodePlan, Optional<RunningNode>> start,
            Function<NodePlan, Optional<GossipConfig>> gossip,
            BiPredicate<NodePlan, Boolean> hasBetterAddress,
            Consumer<String> log) {
        this.threads = threads;
        this.addressMonitor = threads.loop("address-monitor", Loop.OnFailure.RESTART, this::monitorAddress);
        this.start = start;
        this.gossip = gossip;
        this.hasBetterAddress = hasBetterAddress;
        this.file = file;
        this.log = log;
        this.plan = plan;
        this.running = start(plan, UnaryOperator.identity());
    }

    RunningNode running() {
        return running;
    }

    /**
     * Starts the node. If the interface's address changes during startup, rereads the configuration and tries again.
     */
    private RunningNode start(NodePlan first, UnaryOperator<NodePlan> mergeCommandState) {
        NodePlan next = first;
        Optional<RunningNode> started = start.apply(next);
        while (started.isEmpty()) {
            next = mergeCommandState.apply(file.get());
            started = start.apply(next);
        }
        plan = next;
        return started.get();
    }

    /**
     * Starts monitoring for address changes, if the configuration specifies the data-path address by interface name.
     */
    void startMonitoring() {
        awaitReady(running);
        addressMonitor.start();
    }

    private void awaitReady(RunningNode started) {
        threads.spawn("readiness", () -> {
            try {
                if (started.awaitReady()) {
                    ready.complete(null);
                }
            } catch (BadInput e) {
                if (!ready.completeExceptionally(e)) {
                    LOG.warn(log, String.valueOf(e.getMessage()));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Waits until the node is ready. The wait continues if the node restarts on a new address.
     *
     * @throws BadInput see {@link RunningNode#awaitReady}
     */
    public void awaitReady() throws InterruptedException {
        try {
            ready.get();
        } catch (ExecutionException e) {
            throw unchecked(e);
        }
    }

    /**
     * Waits until the node is ready or the timeout expires.
     *
     * @throws BadInput see {@link RunningNode#awaitReady}
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        try {
            ready.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            // Startup continues in the background.
        } catch (ExecutionException e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(ExecutionException e) {
        return e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
    }

    /**
     * Waits for any address change in progress, and then reloads the configuration file with
     * {@link RunningNode#reload(String)}.
     */
    void reload(String reason) {
        runningUnlessDown().ifPresent(node -> node.reload(reason));
    }

    /**
     * Waits for any address change in progress to finish, and returns the node. Returns empty if the node has not yet
     * restarted on its new address. In that case no reload is needed, because the restart rereads the configuration
     * file.
     */
    synchronized Optional<RunningNode> runningUnlessDown() {
        return isDown ? Optional.empty() : Optional.of(running);
    }

    private boolean monitorAddress() throws InterruptedException {
        if (plan.device().isEmpty() || closed.await(POLL_INTERVAL.toNanos())) {
            return false;
        }
        checkAddress();
        return true;
    }

    private void checkAddress() throws InterruptedException {
        NodePlan current = plan;
        Optional<String> device = current.device();
        if (device.isEmpty()) {
            return;
        }
        IpAddress before = Objects.requireNonNull(current.node().dataPath());
        boolean hasNewAddress = (isDown || !InterfaceAddress.has(device.get(), before))
                && InterfaceAddress.find(device.get()).isPresent();
        // Nobody dials an outbound-only node, so it follows the change without breaking any connection.
        boolean isRoaming =
                !isDown && running.node().paths().reachability().state() == Reachability.State.OUTBOUND_ONLY;
        if ((!hasNewAddress || isRoaming) && !hasBetterAddress.test(current, isRoaming)) {
            return;
        }
        try {
            if (move(current)) {
                awaitReady(running);
            }
        } catch (BadInput e) {
            if (!closed.isSet()) {
                LOG.warn(log, "cannot restart the node on its new address yet: " + e.getMessage());
            }
        }
    }

    /** Restarts the node on its new address. Returns false if a command has just restarted it. */
    @SuppressWarnings("ReferenceEquality") // Each start has its own plan.
    private synchronized boolean move(NodePlan from) throws InterruptedException {
        if (closed.isSet()) {
            throw new InterruptedException("closed");
        }
        if (plan != from) {
            return false;
        }
        UnaryOperator<NodePlan> mergeCommandState = running::withCommands;
        NodePlan next = mergeCommandState.apply(file.get());
        stop("node " + next.node().name() + " moves from " + from.node().dataPath() + " to "
                + next.node().dataPath()
                + next.device().map(device -> ", the new address of " + device).orElse(""));
        Optional<GossipConfig> known = gossip.apply(next);
        if (known.isPresent()) {
            leave(known.get(), next.options().links());
        }
        running = start(next, mergeCommandState);
        isDown = false;
        return true;
    }

    private void stop(String reason) {
        LOG.warn(log, reason);
        isDown = true;
        try {
            running.close();
        } catch (IOException e) {
            LOG.warn(log, "the node was not fully cleaned up: " + e.getMessage());
        }
    }

    /** Restarts the node, keeping its desired state. */
    void restart(String reason) {
        synchronized (this) {
            if (closed.isSet()) {
                return;
            }
            UnaryOperator<NodePlan> mergeCommandState = running::withCommands;
            NodePlan next = mergeCommandState.apply(file.get());
            stop("node " + next.node().name() + " is restarting: " + reason);
            running = start(next, mergeCommandState);
            isDown = false;
        }
        awaitReady(running);
    }

    /**
     * Briefly joins the gossip cluster from the new address, only to announce that the node has left. Peers do not
     * accept a known node name from a new address until they have marked that node as left or failed.
     */
    private static void leave(GossipConfig config, LinkOptions links) throws InterruptedException {
        try (var gossip = RoutedGossip.start(
                config, GossipListener.NONE, RoutingOptions.withoutDataPath(SeedProbe.dialSettings(links)))) {
            long begin = System.nanoTime();
            while (gossip.members().size() < 2 && System.nanoTime() - begin < LEAVE_TIMEOUT.toNanos()) {
                Thread.sleep(Duration.ofMillis(20));
            }
            gossip.leave(LEAVE_TIMEOUT).join();
        } catch (IOException e) {
            // Safe to ignore: the same error occurs, and is reported, when the node starts.
        }
    }

    @Override
    public void close() throws IOException {
        closed.set();
        addressMonitor.stop(); // the monitor thread may be blocked indefinitely, waiting for an address
        synchronized (this) {
            running.close();
        }
    }
}
