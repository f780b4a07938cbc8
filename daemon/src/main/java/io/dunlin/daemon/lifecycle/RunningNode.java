package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.ClusterMode;
import io.dunlin.daemon.swarm.ClusterMode.Session;
import io.dunlin.daemon.swarm.Integration;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node started from a {@link NodePlan}. The node joins its networks at startup, and {@link ReconcileLoop} reconciles
 * its endpoints and services while it runs. On shutdown, or if a component fails to start, the components are closed in
 * reverse startup order.
 *
 * <p>A new host cannot open a network until its seeds answer. If that takes long, the start continues in the background, and
 * the control socket meanwhile answers the requests that need no network.
 */
public final class RunningNode implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(RunningNode.class);

    /** Founding a cluster takes up to five seconds. During those, a control socket that answers would refuse commands. */
    private static final Duration USUAL_START = Duration.ofSeconds(7);

    private static final String WAITING =
            "the node has not opened its networks yet: \"overlay-node status\" shows what it waits for";

    private final Resources components = new Resources();
    private final OverlayNode node;
    private final List<Integration> integrations;
    private final ReconcileLoop loop;
    private final Consumer<String> log;
    private final FileReload reload;
    private volatile boolean isClosed;

    /** Null if the networks are opened by the thread that starts the node. */
    private volatile @Nullable NetworkStartup startup;

    // Written under this object's lock.
    private volatile boolean isServing;
    private boolean isReloadDue;

    /**
     * Wraps a started node.
     *
     * @param plan the part of the configuration that can be applied immediately
     */
    private RunningNode(
            OverlayNode node,
            NodePlan plan,
            Supplier<NodePlan> file,
            List<Integration> integrations,
            Consumer<String> log) {
        this.integrations = integrations;
        this.node = node;
        this.log = log;
        this.loop = new ReconcileLoop(node.supervisor());
        this.reload = FileReload.of(node, plan, file, loop, log);
        node.health().include(reload::problems);
        node.followedKeys().ifPresent(keys -> keys.reportTo(line -> LOG.info(log, line)));
        own(plan.associations()::wipe);
        own(reload.networks()::onNodeClosed);
        own(node::close);
        own(loop::close);
    }

    /** Makes {@link #close} close a component. If the node has been closed, it closes it at once, and ends the start. */
    private void own(Closeable component) {
        runStep("", () -> {
            components.add(component);
            return component;
        });
    }

    /**
     * Starts the node, its networks and its control socket. Endpoints and services start in the background: see
     * {@link #awaitReady}.
     *
     * @param file rereads the configuration file, for {@link #reload}
     * @param mode the cluster mode: swarm or standalone
     * @param integrations what connects the node with other software on the host, in the order in which it starts
     * @param controlSocket the control socket's server
     * @param mayRevealKeys whether clients of the control socket may read keys
     * @param log receives log lines, on any thread
     * @return the node, or empty if the interface's address no longer matches the plan
     * @throws BadInput if the plan cannot be applied on this host, for example because of a non-local address, a port
     *     in use or a missing privilege
     */
    public static Optional<RunningNode> start(
            NodePlan plan,
            Supplier<NodePlan> file,
            ClusterMode mode,
            List<Integration> integrations,
            ControlSocket controlSocket,
            boolean mayRevealKeys,
            Consumer<String> log) {
        var address = HostAddress.of(plan, Thread::sleep);
        Optional<OverlayNode> node = runStep(
                plan.location(),
                () -> address.await(
                        () -> startNode(plan, mode, integrations),
                        line -> LOG.warn(log, "node " + plan.node().name() + " " + line)));
        if (node.isEmpty()) {
            return Optional.empty();
        }
        var running = new RunningNode(node.get(), mode.initialPlan(plan), file, integrations, log);
        try {
            running.startComponents(plan, mode, controlSocket, mayRevealKeys);
            return Optional.of(running);
        } catch (RuntimeException e) {
            try {
                running.close();
            } catch (IOException | RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e instanceof RejectedStateException rejected ? badInput(rejected) : e;
        }
    }

    private static OverlayNode startNode(NodePlan plan, ClusterMode mode, List<Integration> integrations)
            throws IOException {
        NodePlan configured = plan;
        for (Integration each : integrations) {
            configured = each.configure(configured);
        }
        OverlayNode node = mode.start(configured);
        try {
            integrations.forEach(each -> each.prepare(node, plan));
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    OverlayNode node() {
        return node;
    }

    /** Returns the gossip listen address, with the port that the node has taken if that is not the configured one. */
    private HostPort listenAddress(GossipConfig gossip) {
        HostPort advertise = gossip.advertise();
        return advertise != null && advertise.port() != 0
                ? gossip.listen()
                : new HostPort(
                        gossip.listen().host(),
                        node.gossipAddress().orElseThrow().port());
    }

    private void startComponents(NodePlan plan, ClusterMode mode, ControlSocket controlSocket, boolean mayRevealKeys) {
        LOG.info(
                log, "data path " + plan.node().dataPath() + " port " + node.dataPathPort() + ": " + node.socketKind());
        mode.gossip(plan)
                .ifPresent(gossip -> LOG.info(
                        log,
                        "gossip on " + listenAddress(gossip)
                                + (gossip.seeds().isEmpty()
                                        ? ", waiting for other nodes to join"
                                        : ", joining " + gossip.seeds())));
        if (!plan.associations().equals(SecurityAssociations.NONE)) {
            runStep(plan.location(), () -> {
                node.associate(plan.associations());
                return node;
            });
            LOG.info(
                    log,
                    "security associations with "
                            + plan.associations().outbound().stream()
                                    .map(each -> each.vtep().toString())
                                    .collect(Collectors.joining(", ")));
        }
        Runnable open = () -> openNetworks(plan, mode, controlSocket, mayRevealKeys);
        if (mode.mayWaitForPeers(plan)) {
            var background = new NetworkStartup(node.supervisor(), node.name(), open, log);
            background.start();
            startup = background;
            if (!awaitUsualStart(background)) {
                serveWhileWaiting(controlSocket, mayRevealKeys);
            }
        } else {
            open.run();
        }
    }

    private static boolean awaitUsualStart(NetworkStartup background) {
        try {
            return background.await(USUAL_START);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BadInput("interrupted while the node was starting", e);
        }
    }

    private synchronized void serveWhileWaiting(ControlSocket controlSocket, boolean mayRevealKeys) {
        if (isServing) {
            return;
        }
        String causes = node.health().problems().stream().map(Problem::detail).collect(Collectors.joining("; "));
        var problem =
                new Problem(Problem.WAITING, "networks", "they open once the seeds and the other hosts have answered");
        node.health().include(() -> isServing ? List.of() : List.of(problem));
        runStep("", () -> {
            controlSocket.servePartly(Routes.forWaitingNode(node, reload, mayRevealKeys), WAITING);
            return controlSocket;
        });
        own(withdrawRoutes(controlSocket));
        LOG.warn(log, "node " + node.name() + " waits to open its networks" + (causes.isEmpty() ? "" : ": " + causes));
    }

    /** Opens the networks, and starts what needs them. It can be repeated if the cluster was unavailable. */
    private void openNetworks(NodePlan plan, ClusterMode mode, ControlSocket controlSocket, boolean mayRevealKeys) {
        reload.networks().start();
        List<Session> sessions = startSessions(plan, mode);
        own(() -> sessions.reversed().forEach(Session::close));
        node.health().include(() -> FailureLog.asProblems(controlSocket.recentErrors()));
        node.health()
                .include(() -> FailureLog.asProblems(sessions.stream()
                        .flatMap(each -> each.failures().stream())
                        .toList()));
        Session cluster = sessions.getFirst();
        RouteTable routes = Routes.forNode(node, reload, mayRevealKeys, cluster.joinPolicy(), cluster.swarm())
                .and(new RouteTable(() -> sessions.stream()
                        .flatMap(each -> each.routes().stream())
                        .toList()));
        boolean mustReload;
        synchronized (this) {
            runStep("", () -> {
                controlSocket.serve(routes);
                return controlSocket;
            });
            isServing = true;
            mustReload = isReloadDue;
        }
        own(withdrawRoutes(controlSocket));
        LOG.info(
                log,
                "control socket " + controlSocket.path()
                        + (mayRevealKeys ? ", UNSAFE: clients can read the encryption keys" : ""));
        if (mustReload) {
            reload("postponed reload");
        }
    }

    /** Starts the session of the cluster mode, and then those of the integrations. After a failure, none is running. */
    private List<Session> startSessions(NodePlan plan, ClusterMode mode) {
        Session cluster = mode.startSession(node, reload.networks(), plan, log);
        var sessions = new ArrayList<>(List.of(cluster));
        try {
            for (Integration each : integrations) {
                sessions.add(each.startSession(node, cluster.joinPolicy(), reload.networks(), plan, log));
                sessions.getLast().dockerDriver().ifPresent(cluster::useDockerDriver);
            }
            return sessions;
        } catch (RuntimeException e) {
            sessions.reversed().forEach(Session::close);
            throw e;
        }
    }

    private static Closeable withdrawRoutes(ControlSocket controlSocket) {
        return () -> controlSocket.serveHostOnly("the node is shutting down or restarting: try again in a moment");
    }

    /**
     * Waits until every resource that is able to start has started, and then logs that the node is ready. While
     * waiting, logs the conditions that are still pending.
     *
     * @return false if the node was closed before it became ready
     * @throws BadInput if a resource fails permanently, for example because of an invalid address or a missing
     *     privilege
     */
    public boolean awaitReady() throws InterruptedException {
        try {
            NetworkStartup background = startup;
            if (background != null) {
                var _ = background.await(ChronoUnit.FOREVER.getDuration());
            }
            loop.awaitSettled();
        } catch (RejectedStateException e) {
            throw badInput(e);
        }
        new Readiness(() -> isClosed ? List.of() : node.waitsFor(), System::nanoTime, Thread::sleep)
                .await("node " + node.name(), log);
        if (!isClosed) {
            LOG.info(log, "node " + node.name() + " is ready");
        }
        return !isClosed;
    }

    /**
     * Reloads the configuration file and logs the changes. If the file is invalid, nothing is changed, and the
     * node has a problem until a reload succeeds.
     *
     * @param reason the reason for the reload, used as the prefix of each log line
     */
    void reload(String reason) {
        synchronized (this) {
            if (!isServing) {
                isReloadDue = true;
                LOG.info(log, reason + ": the file will be reloaded once the networks are open");
                return;
            }
        }
        try {
            ReloadReply.of(reload.runUnattended()).lines().forEach(line -> LOG.info(log, reason + ": " + line));
        } catch (BadInput e) {
            LOG.warn(log, reason + ": reload failed, so nothing was changed: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is shutting down
        }
    }

    /** Reloads the configuration file and returns the outcome. */
    FileReload.Outcome reload() throws InterruptedException {
        if (!isServing) {
            throw new IllegalStateException(WAITING);
        }
        return reload.run();
    }

    /**
     * Returns the given configuration merged with the networks, endpoints and services that were created on this node
     * from the command line.
     */
    NodePlan withCommands(NodePlan file) {
        return file.networks(reload.rules()
                .reload(reload.networks().wanted().withoutSwarm(), file)
                .networks());
    }

    private static BadInput badInput(RejectedStateException cause) {
        return new BadInput(String.valueOf(cause.getMessage()), cause);
    }

    private interface Step<T> {
        T run() throws IOException;
    }

    /**
     * Runs a startup step. A failure is rethrown as a {@link BadInput} whose message starts with the given
     * configuration file location.
     */
    private static <T> T runStep(String location, Step<T> step) {
        try {
            return step.run();
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new BadInput(location + e.getMessage(), e);
        }
    }

    /** Closes all components, even if some fail, and then throws the first failure. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        try (components) {
            NetworkStartup background = startup;
            if (background != null) {
                background.close();
            }
        }
    }
}
