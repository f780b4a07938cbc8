package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.cni.CniRuntimes;
import io.dunlin.daemon.config.EngineApiSetting;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.docker.DockerDaemon;
import io.dunlin.daemon.engine.EngineApiSocket;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.EngineApiStatus;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.daemon.swarm.SwarmPlan;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Supervision;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The top-level object of the daemon ({@code overlay-node run}). It owns the host's swarm membership and the overlay
 * node. The node starts once its settings are available, from either a configuration file or a swarm.
 */
public final class NodeHost implements SwarmHost.Node, AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(NodeHost.class);

    private static final String IDLE =
            "no node runs here yet: create a swarm with \"overlay-node swarm init\", or join one with \"swarm join\"";

    private final String name;
    private final Optional<Supplier<NodePlan>> file;
    private final UnaryOperator<NodePlan> applyOptions;
    private final Path directory;
    private final boolean mayRevealKeys;
    private final Consumer<String> log;

    /** Supervises the threads that outlive a restart of the node. */
    private final Supervisor supervisor = Supervisor.standalone();

    private final SwarmHost swarm;
    private final ControlSocket controlSocket;
    private final EngineApiSocket engineApi;
    private volatile LinkOptions links = LinkOptions.DEFAULT;
    private volatile Optional<Path> engineDirectory = Optional.empty();
    private volatile boolean hasFailedToStart;
    private volatile Consumer<Problem> fatalHandler = _ -> {};
    private volatile @Nullable NodeSupervisor node;
    private volatile @Nullable MonitoringPorts monitoringPorts;

    /**
     * Creates the host. Nothing runs until {@link #start} is called.
     *
     * @param name the node name
     * @param file reads the configuration file; if empty, the node runs only as a swarm member
     * @param applyOptions applies the command-line options to the node's settings when there is no configuration file
     * @param directory the swarm state directory
     * @param control the control socket path
     * @param mayRevealKeys whether control socket clients may read encryption keys
     * @param log receives log lines; may be called from any thread
     */
    public NodeHost(
            String name,
            Optional<Supplier<NodePlan>> file,
            UnaryOperator<NodePlan> applyOptions,
            Path directory,
            Path control,
            boolean mayRevealKeys,
            Consumer<String> log) {
        this.name = name;
        this.file = file;
        this.applyOptions = applyOptions;
        this.directory = directory;
        this.mayRevealKeys = mayRevealKeys;
        this.log = log;
        this.swarm = new SwarmHost(name, directory, this, log);
        this.controlSocket = new ControlSocket(supervisor, control, Routes.forHost(swarm));
        this.engineApi = new EngineApiSocket(supervisor, swarm, this, log);
    }

    public String name() {
        return name;
    }

    public Supervisor supervisor() {
        return supervisor;
    }

    /** Sets the reaction to the fatal failure of a thread, before {@link #start}. It runs on that thread, and must not wait for it. */
    public void onFatal(Consumer<Problem> handler) {
        fatalHandler = handler;
        supervisor.onFatal(this::escalate);
    }

    private void escalate(Supervisor.Fault fault) {
        fatalHandler.accept(Supervision.problem(fault));
    }

    /** Opens the read-only metrics and web ports. They stay open across node restarts. */
    public void open(MonitoringPorts ports) throws IOException {
        // Assign the field before opening the ports, so that close() releases the first port if binding the second
        // fails.
        monitoringPorts = ports;
        ports.open(controlSocket, swarm::control, log);
    }

    /**
     * Opens the Engine API socket, which stays open across node restarts. Call this before {@link #start}.
     *
     * @param engineDirectory the runtime directory of the container engine that the node uses
     * @throws BadInput if the setting requires a socket that cannot be bound
     */
    public void openEngineApi(EngineApiSetting setting, Optional<Path> engineDirectory) {
        this.engineDirectory = engineDirectory;
        engineApi.open(setting, engineDirectory);
    }

    @Override
    public Optional<Path> engineDirectory() {
        return engineDirectory;
    }

    @Override
    public LinkOptions links() {
        return links;
    }

    @Override
    public EngineApiStatus engineApi() {
        return engineApi.status();
    }

    /**
     * Restores the host's stored swarm membership, if any, and starts the node once the host has an address for it.
     *
     * @param read the parsed configuration file, if there is one
     * @return the node, which is not ready yet, or empty if the host is not in a swarm and has no configuration file
     * @throws BadInput if the configuration cannot be applied on this host
     */
    public Optional<NodeSupervisor> start(Optional<NodePlan> read) throws IOException {
        links = read.orElseGet(() -> applyOptions.apply(SwarmPlan.blank(name)))
                .options()
                .links();
        swarm.resume();
        try {
            if (read.isPresent()) {
                var _ = start(read.get());
            } else {
                swarm.awaitPlan(this::reportWait, this::startOrIdle);
            }
        } catch (IOException | RuntimeException e) {
            hasFailedToStart = true;
            throw e;
        }
        engineApi.started();
        return Optional.ofNullable(node);
    }

    private void reportWait(String reason) throws IOException {
        controlSocket.serveHostOnly(reason);
        LOG.warn(log, reason);
    }

    private void startOrIdle(Optional<NodePlan> plan) throws IOException {
        if (plan.isEmpty()) {
            controlSocket.serveHostOnly(IDLE);
            LOG.info(log, "control socket " + controlSocket.path());
            LOG.info(log, "node " + name + " waits: " + IDLE);
        } else if (node == null) { // "swarm join" starts the node itself if it ends the wait.
            var _ = start(applyOptions.apply(plan.get()));
        }
    }

    private Optional<NodePlan> plan() {
        return file.map(Supplier::get).or(() -> swarm.plan().map(applyOptions));
    }

    private NodeSupervisor start(NodePlan plan) {
        Supplier<NodePlan> next = () -> plan().orElse(plan);
        var started = new NodeSupervisor(
                supervisor,
                plan,
                next,
                each -> RunningNode.start(
                                storePolicies(blockForWorkloads(each)),
                                next,
                                swarm.mode(),
                                List.of(new CniRuntimes(directory), new DockerDaemon(directory)),
                                controlSocket,
                                mayRevealKeys,
                                log)
                        .map(this::adopt),
                each -> swarm.mode().gossip(each),
                (each, isOutboundOnly) -> file.isEmpty() && swarm.hasBetterAddress(each, isOutboundOnly),
                log);
        node = started;
        started.startMonitoring();
        return started;
    }

    private RunningNode adopt(RunningNode running) {
        running.node().supervisor().include(supervisor);
        running.node().supervisor().onFatal(this::escalate);
        running.node().health().include(engineApi::problems);
        return running;
    }

    /** The file is named after the node, because nodes outside a swarm may share a state directory. */
    private NodePlan storePolicies(NodePlan plan) {
        return plan.with(NodeSettings.POLICY_FILE, directory.resolve(name + ".policies"));
    }

    private NodePlan blockForWorkloads(NodePlan plan) {
        MonitoringPorts ports = monitoringPorts;
        return ports == null ? plan : ports.blockForWorkloads(plan);
    }

    @Override
    public Optional<OverlayNode> running() {
        return Optional.ofNullable(node).map(current -> current.running().node());
    }

    @Override
    public void restart(String reason) throws IOException {
        NodeSupervisor current = node;
        Optional<NodePlan> plan = plan();
        if (current != null && plan.isPresent()) {
            current.restart(reason);
        } else if (current != null) {
            node = null;
            current.close();
            controlSocket.serveHostOnly(IDLE);
            LOG.warn(log, "node " + name + " has stopped: " + reason);
        } else if (plan.isPresent()) {
            NodeSupervisor started = start(plan.get());
            Thread.ofPlatform().daemon().name("warm-up").start(() -> warmUpWhenReady(started));
        }
    }

    private void warmUpWhenReady(NodeSupervisor started) {
        try {
            started.awaitReady();
            warmUp(started);
        } catch (BadInput e) {
            LOG.warn(log, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Warms up the data path, so that it is JIT-compiled before traffic arrives. Waits for idle CPU time first. */
    public void warmUp(NodeSupervisor started) throws InterruptedException {
        if (!JitCompilers.canOptimize(System.getProperty("java.vm.info", ""))) {
            // The warm-up would run several times as long, and there is no optimized code to wait for.
            LOG.info(log, "node " + name + " is warm");
            return;
        }
        IdleCpuWait.ofThisMachine().await();
        try {
            if (started.running().node().warmUp()) {
                // Garbage-collect the packet batches left over from the warm-up. The data path allocates no memory, so
                // it would never trigger a garbage collection itself.
                System.gc();
                LOG.info(log, "node " + name + " is warm");
            }
        } catch (IOException e) { // not fatal: the node forwards packets without a warm-up
            LOG.warn(log, "warm-up failed, so the first traffic will be slow: " + OneLine.of(e));
        }
    }

    /**
     * Reloads the configuration file and returns the outcome.
     *
     * @throws BadInput if the file is invalid, in which case nothing is changed
     * @throws IllegalStateException if no node is running
     */
    public FileReload.Outcome reload() throws InterruptedException {
        return Optional.ofNullable(node)
                .flatMap(NodeSupervisor::runningUnlessDown)
                .orElseThrow(() ->
                        new IllegalStateException("node " + name + " is not running: it reads the file when it starts"))
                .reload();
    }

    /** Reloads the configuration file and logs the changes. */
    public void reload(String reason) {
        NodeSupervisor current = node;
        if (current != null) {
            current.reload(reason);
        } else {
            LOG.info(
                    log,
                    reason
                            + ": nothing to reload: no node is running. If the configuration file now defines a node, restart the daemon");
        }
    }

    /** Drains and stops the swarm's tasks on this host, which can take twice their stop grace period. */
    public void stopTasks() {
        if (hasFailedToStart) {
            return; // The next start adopts the tasks of an earlier run.
        }
        try {
            swarm.stopTasks();
        } catch (IOException e) {
            LOG.warn(log, OneLine.of(e));
        }
    }

    /** Stops the tasks, and then the node. */
    @Override
    public void close() throws IOException {
        stopTasks();
        closeKeepingTasks();
    }

    /** Tells the node that the next daemon takes over its workloads, so that their connections survive. */
    public void expectRestart() {
        running().ifPresent(overlay -> overlay.peers().expectRestart());
    }

    /** Stops the node, and leaves its tasks running for the next daemon to adopt (live restore). */
    public void closeKeepingTasks() throws IOException {
        NodeSupervisor current = node;
        try {
            swarm.releaseTasks();
        } catch (IOException e) {
            LOG.warn(log, OneLine.of(e));
        }
        try (engineApi) {
            if (current != null) {
                current.close();
            }
        } finally {
            if (monitoringPorts != null) {
                monitoringPorts.close();
            }
            controlSocket.close();
            swarm.close();
        }
    }
}
