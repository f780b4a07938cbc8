package io.dunlin.daemon.swarm;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Reachability;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.seeds.SeedProbe;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.Credentials;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.swarm.assembly.SwarmBackup;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages a host's swarm membership: resuming, initializing, joining and leaving. Thread-safe; changes are serialized.
 */
public final class SwarmHost implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(SwarmHost.class);

    private static final String ALREADY_MEMBER =
            "this node is already part of a swarm: run \"overlay-node swarm leave\" before creating or joining another one";

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHECK_POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration ADDRESS_POLL_INTERVAL = Duration.ofMillis(500);

    private final String name;
    private final Path directory;

    private final Consumer<String> log;
    private final Node node;
    private final RunningSwarm runningSwarm = new RunningSwarm();
    private volatile @Nullable SwarmMode swarm;

    /** A callback of {@link #awaitPlan}. */
    public interface Action<T> {
        void accept(T value) throws IOException;
    }

    /** This host's node, which is restarted when the host joins or leaves a swarm. */
    public interface Node {
        /** Returns the running node, if there is one. */
        Optional<OverlayNode> running();

        /** Restarts the node in the host's current swarm, or standalone if it has none. */
        void restart(String reason) throws IOException;

        /** Returns the link settings with which the node runs, or is about to start. */
        default LinkOptions links() {
            return LinkOptions.DEFAULT;
        }

        /** Returns the runtime directory of the container engine that runs the node's tasks, if there is one. */
        default Optional<Path> engineDirectory() {
            return Optional.empty();
        }

        /** Returns the Engine API socket that the host serves, or the reason why there is none. */
        default EngineApiStatus engineApi() {
            return EngineApiStatus.unavailable("this program does not serve the Engine API");
        }
    }

    /**
     * Creates a host that has no membership until {@link #resume} is called.
     *
     * @param name the name of the host's node
     * @param directory the directory for the swarm state
     * @param log receives log lines
     */
    public SwarmHost(String name, Path directory, Node node, Consumer<String> log) {
        this.name = name;
        this.directory = directory;

        this.node = node;
        this.log = log;
    }

    public ClusterMode mode() {
        SwarmMode current = swarm;
        return current == null ? ClusterMode.STANDALONE : current;
    }

    /**
     * Returns the node configuration to use when there is no configuration file. It is built from the options given
     * when the host joined its swarm.
     *
     * @throws BadInput if the host has no address for the node at present
     */
    public Optional<NodePlan> plan() {
        return Optional.ofNullable(swarm)
                .map(current -> SwarmPlan.of(name, current).orElseThrow(() -> new BadInput(waitingLine(current))));
    }

    private String waitingLine(SwarmMode current) {
        return "node " + name + " is waiting for "
                + current.addresses().missing().orElse("an address")
                + ". To use another one, run \"overlay-node swarm join --advertise-addr INTERFACE MANAGER\"";
    }

    /**
     * Waits until the host has an address for its node, and then passes the node's {@link #plan} to an action. Commands
     * can change the membership during the wait, but not during the action.
     *
     * @param waiting receives the reason for the wait whenever it changes
     */
    public synchronized void awaitPlan(Action<String> waiting, Action<Optional<NodePlan>> action) throws IOException {
        String reported = "";
        for (SwarmMode current = swarm; current != null; current = swarm) {
            Optional<NodePlan> plan = SwarmPlan.of(name, current);
            if (plan.isPresent()) {
                action.accept(plan);
                return;
            }
            String line = waitingLine(current);
            if (!line.equals(reported)) {
                reported = line;
                waiting.accept(line);
            }
            awaitAddressPoll();
        }
        action.accept(Optional.empty());
    }

    /** Releases this object's lock for one polling interval. */
    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    private synchronized void awaitAddressPoll() throws InterruptedIOException {
        try {
            wait(ADDRESS_POLL_INTERVAL.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for an address");
        }
    }

    /**
     * Returns whether a node that runs with a result of {@link #plan} should move, even if it still has its address.
     * That is the case if it needs another interface, or if IPv6 was configured before the IPv4 that it has joined with.
     *
     * @param isOutboundOnly whether the node is outbound-only, and therefore changes its interface without a restart
     */
    public boolean hasBetterAddress(NodePlan running, boolean isOutboundOnly) {
        SwarmMode current = swarm;
        return current != null
                && SwarmPlan.of(name, current)
                        .filter(next -> (!isOutboundOnly && !next.device().equals(running.device()))
                                || (isIpv4(next)
                                        && !isIpv4(running)
                                        && IpAddress.parse(current.addresses().advertise())
                                                .isIpv4()))
                        .isPresent();
    }

    private static boolean isIpv4(NodePlan plan) {
        return Objects.requireNonNull(plan.node().dataPath()).isIpv4();
    }

    private SwarmMembership.Settings settings(SwarmAddresses addresses) {
        return new SwarmMembership.Settings(
                name,
                directory,
                addresses.currentListenAddress(),
                addresses.currentAdvertiseAddress(),
                log,
                node.links());
    }

    /** Restores the swarm membership saved in the state directory, if there is one. */
    public synchronized void resume() throws IOException {
        if (SwarmMembership.exists(directory)) {
            SwarmAddresses addresses = SwarmAddresses.read(directory);
            SwarmMembership membership = resume(addresses);
            try {
                membership.awaitLostAssignments();
                adopt(membership, addresses);
            } catch (IOException | RuntimeException e) {
                try (membership) {
                    throw e;
                }
            }
        }
    }

    /** Resumes the membership. A manager that listens on one address waits until the host has it. */
    private SwarmMembership resume(SwarmAddresses addresses) throws IOException {
        if (!addresses.canListen()) {
            try {
                return SwarmMembership.resume(settings(addresses)); // A worker does not listen.
            } catch (IOException e) {
                if (!(e.getCause() instanceof BindException)) {
                    throw e;
                }
                LOG.warn(
                        log,
                        "waiting to listen on " + addresses.currentListenAddress()
                                + ": no interface of this host has that address");
            }
            while (!addresses.canListen()) {
                awaitAddressPoll();
            }
        }
        return SwarmMembership.resume(settings(addresses));
    }

    private void adopt(SwarmMembership membership, SwarmAddresses addresses) throws IOException {
        membership.activate();
        swarm = new SwarmMode(
                membership,
                addresses,
                directory,
                new SeedProbe(node.links()),
                runningSwarm,
                engineApi().socket(),
                node.engineDirectory());
        MemberStatus status = membership.status();
        LOG.info(
                log,
                "node " + status.nodeName() + " (" + status.nodeId() + ") is part of swarm " + status.swarmId()
                        + (status.isManager() ? ", as a manager" : ""));
    }

    // ------------------------------------------------------------------ changes

    private void requireNoMembership() {
        if (swarm != null) {
            throw new BadInput(ALREADY_MEMBER);
        }
    }

    /** Initializes a swarm, and imports the networks of the running node. */
    public synchronized void init(SwarmAddresses addresses, IpamConfig pools, int dataPathPort) throws IOException {
        requireNoMembership();
        SwarmMembership membership = SwarmMembership.init(settings(addresses), pools, dataPathPort);
        completeJoin(membership, addresses);
        membership.createIngressNetwork();
        node.restart("it has joined a swarm");
    }

    public synchronized void restore(SwarmAddresses addresses, Path file) throws IOException {
        requireNoMembership();
        SwarmBackup backup;
        try {
            backup = SwarmBackup.read(file);
        } catch (IOException e) {
            throw new BadInput("cannot restore " + file + ": " + OneLine.reason(e), e);
        }
        completeJoin(SwarmMembership.restore(settings(addresses), backup), addresses);
        node.restart("its swarm was restored from a backup");
    }

    /** Writes a backup of the swarm to a new file that only its owner can read. */
    public void backup(Path file) throws IOException {
        SwarmBackup backup = requireMember().backup();
        try {
            backup.write(file);
        } catch (FileAlreadyExistsException e) {
            throw new BadInput(file + " already exists: specify a new file", e);
        } catch (IOException e) {
            throw new BadInput("cannot write " + file + ": " + OneLine.reason(e), e);
        }
    }

    public synchronized void join(SwarmAddresses addresses, String token, List<InetSocketAddress> managers)
            throws IOException {
        requireNoMembership();
        completeJoin(SwarmMembership.join(settings(addresses), token, managers), addresses);
        node.restart("it has joined a swarm");
    }

    /** Returns the local address of the route to a member, or to the proxy that leads there. */
    public Optional<IpAddress> sourceAddress(InetSocketAddress member) {
        return new SeedProbe(node.links()).sourceAddress(new HostPort(member.getHostString(), member.getPort()));
    }

    /** Waits a few seconds for the dial-back check of a node that has just started in a swarm, and returns its result. */
    public Reachability awaitReachability() throws InterruptedIOException {
        Optional<OverlayNode> running = node.running();
        if (running.isEmpty() || status().isManager()) {
            return Reachability.UNKNOWN;
        }
        long begin = System.nanoTime();
        try {
            // A node that already has peers works, so the command does not wait for its result.
            while (running.get().paths().reachability().state() == Reachability.State.UNKNOWN
                    && running.get().peers().all().isEmpty()
                    && System.nanoTime() - begin < CHECK_TIMEOUT.toNanos()) {
                Thread.sleep(CHECK_POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        return running.get().paths().reachability();
    }

    public boolean isMember() {
        return swarm != null;
    }

    /**
     * Reconnects to the swarm's managers at their new addresses. The node keeps its identity, role and labels.
     *
     * @param addresses the host's new addresses, or null to keep the current ones
     */
    public synchronized void findManagers(@Nullable SwarmAddresses addresses, List<InetSocketAddress> managers)
            throws IOException {
        SwarmMode current = requireNode();
        boolean haveManagersMoved;
        try {
            haveManagersMoved = current.membership().findManagers(managers);
        } catch (SwarmMembership.UnreachableException e) {
            throw new BadInput(
                    ALREADY_MEMBER + ". No manager of its current swarm responds at the given addresses: "
                            + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        boolean hasMoved = addresses != null && !addresses.equals(current.addresses());
        if (addresses != null && hasMoved) {
            current.moveTo(addresses);
        }
        if (hasMoved || haveManagersMoved) {
            // A restart is needed because gossip reads its seeds only at startup.
            node.restart("the swarm addresses have changed");
        }
    }

    private void completeJoin(SwarmMembership membership, SwarmAddresses addresses) throws IOException {
        try {
            addresses.write(directory);
            Optional<OverlayNode> running = node.running();
            if (running.isPresent()) {
                membership.importNetworks(running.get());
            }
            adopt(membership, addresses);
        } catch (IOException | RuntimeException e) {
            try {
                membership.leave(true);
                SwarmAddresses.remove(directory);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    /** Forces a new cluster with this node as its only manager, after the other managers have been lost permanently. */
    public synchronized void forceNewCluster() throws IOException {
        SwarmMode current = requireNode();
        current.membership().requireRaftLog();
        current.membership().close();
        swarm = null;
        adopt(SwarmMembership.forceNewCluster(settings(current.addresses())), current.addresses());
        node.restart("it is now the only manager of its swarm");
    }

    public synchronized void leave(boolean isForced) throws IOException {
        SwarmMode current = requireNode();
        Map<String, TaskSpec> assigned = current.membership().assignedTasks();
        current.membership().leave(isForced);
        IOException failure = null;
        try {
            current.removeTasks(assigned);
        } catch (IOException e) {
            failure = new IOException("the node has left its swarm, but " + e.getMessage(), e);
        }
        current.membership().close();
        swarm = null;
        SwarmAddresses.remove(directory);
        current.membership().deleteKeyRing();
        node.restart("it has left its swarm");
        if (failure != null) {
            throw failure;
        }
    }

    // ------------------------------------------------------------------ status

    private SwarmMode requireNode() {
        SwarmMode current = swarm;
        if (current == null) {
            throw new BadInput(
                    "this node is not part of a swarm: create one with \"overlay-node swarm init\", or join one with \"swarm join\"");
        }
        return current;
    }

    /**
     * Returns the host's swarm membership.
     *
     * @throws BadInput if the host is not in a swarm
     */
    private SwarmMembership requireMember() {
        return requireNode().membership();
    }

    /** Returns the swarm as the host's node sees it, or empty if no node has started in a swarm. */
    public Optional<SwarmControl> control() {
        return Optional.ofNullable(swarm).flatMap(SwarmMode::control);
    }

    /** Returns the swarm of the running node. Unlike {@link #control}, it is empty while the node restarts. */
    public RunningSwarm runningSwarm() {
        return runningSwarm;
    }

    /** Returns the host's membership, or empty if it is not in a swarm. */
    public Optional<SwarmMembership> membership() {
        return Optional.ofNullable(swarm).map(SwarmMode::membership);
    }

    /** Returns the address that the host advertises, or empty if it is not in a swarm. */
    public Optional<String> advertisedAddress() {
        return Optional.ofNullable(swarm).map(current -> current.addresses().currentAdvertiseAddress());
    }

    public EngineApiStatus engineApi() {
        return node.engineApi();
    }

    public MemberStatus status() {
        return requireMember().status();
    }

    /** Returns the swarm's join tokens and certificate authority. */
    public Credentials credentials() {
        return requireMember().credentials();
    }

    /** Stops the swarm's tasks on this host, even if the node has not started yet. */
    public void stopTasks() throws IOException {
        SwarmMode current = swarm;
        if (current != null) {
            current.stopTasks();
        }
    }

    /** Leaves the swarm's tasks on this host running for a live restore. Does nothing if they have been stopped. */
    public void releaseTasks() throws IOException {
        SwarmMode current = swarm;
        if (current != null) {
            current.releaseTasks();
        }
    }

    @Override
    public void close() throws IOException {
        SwarmMode current = swarm;
        if (current != null) {

            current.membership().close();
        }
    }
}
