package io.dunlin.daemon.lifecycle;

import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.ClusterMode;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.upkeep.Upkeep;
import io.dunlin.swarm.overlay.Troubles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A node started from a {@link NodePlan}. Its networks are joined at startup, and {@link Upkeep} reconciles its
 * endpoints and services while it runs. Components are closed in reverse order, on shutdown or if a later one fails to
 * start.
 */
public final class RunningNode implements AutoCloseable {

    private final Deque<Part> parts = new ArrayDeque<>();
    private final OverlayNode node;
    private final Upkeep upkeep = new Upkeep();
    private final Consumer<String> steps;
    private final FileReload reload;
    private volatile boolean isClosed;

    /** @param plan the part of the configuration that can be applied immediately */
    private RunningNode(OverlayNode node, NodePlan plan, Supplier<NodePlan> file, Consumer<String> steps) {
        this.node = node;
        this.steps = steps;
        this.reload = FileReload.of(node, plan, file, upkeep, steps);
        parts.push(plan.associations()::wipe);
        parts.push(node::close);
        parts.push(upkeep::close);
    }

    private interface Part {
        void close() throws IOException;
    }

    /**
     * Starts the node, its networks and its control socket. Endpoints and services start in the background: see
     * {@link #awaitReady}.
     *
     * @param file rereads the configuration file, for {@link #reload}
     * @param belonging the cluster mode: swarm or standalone
     * @param desk the control socket's server
     * @param mayReveal whether clients of the control socket may read keys
     * @param steps receives log lines, on any thread
     * @return the node, or empty if the interface's address no longer matches the plan
     * @throws BadInput if the plan cannot be applied on this host, for example because of a non-local address, a port
     *     in use or a missing privilege
     */
    public static Optional<RunningNode> start(
            NodePlan plan,
            Supplier<NodePlan> file,
            ClusterMode belonging,
            ControlSocket desk,
            boolean mayReveal,
            Consumer<String> steps) {
        var address = HostAddress.of(plan, Thread::sleep);
        Optional<OverlayNode> node = at(
                plan.place(),
                () -> address.await(
                        () -> belonging.start(plan),
                        line -> steps.accept("node " + plan.node().name() + " " + line)));
        return node.map(started -> putUp(started, plan, file, belonging, desk, mayReveal, steps));
    }

    private static RunningNode putUp(
            OverlayNode node,
            NodePlan plan,
            Supplier<NodePlan> file,
            ClusterMode belonging,
            ControlSocket desk,
            boolean mayReveal,
            Consumer<String> steps) {
        var running = new RunningNode(node, belonging.first(plan), file, steps);
        try {
            running.putUp(plan, belonging, desk, mayReveal);
            return running;
        } catch (RuntimeException e) {
            try {
                running.close();
            } catch (IOException | RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e instanceof RejectedStateException rejected ? badInput(rejected) : e;
        }
    }

    OverlayNode node() {
        return node;
    }

    /** Calls {@link OverlayNode#warmUp}. */
    boolean warmUp() throws IOException {
        return node.warmUp();
    }

    private void putUp(NodePlan plan, ClusterMode belonging, ControlSocket desk, boolean mayReveal) {
        steps.accept(
                "data path " + plan.node().dataPath() + " port " + plan.node().port() + ": " + node.socketKind());
        belonging
                .gossip(plan)
                .ifPresent(gossip -> steps.accept("gossip on " + gossip.listen()
                        + (gossip.seeds().isEmpty() ? ", waiting to be joined" : ", joining " + gossip.seeds())));
        if (!plan.associations().equals(SecurityAssociations.NONE)) {
            at(plan.place(), () -> {
                node.associate(plan.associations());
                return node;
            });
            steps.accept("security associations with "
                    + plan.associations().outbound().stream()
                            .map(each -> each.vtep().toString())
                            .collect(Collectors.joining(", ")));
        }
        reload.networks().start();
        ClusterMode.Care care = belonging.attend(node, reload.networks(), plan, steps);
        parts.push(care::close);
        node.health().include(() -> Troubles.asProblems(desk.recentErrors()));
        node.health().include(() -> Troubles.asProblems(care.troubles()));
        RouteTable routes = Routes.forNode(node, reload, mayReveal, care.participation(), care.swarm())
                .and(new RouteTable(care::requests));
        at("", () -> {
            desk.serve(routes);
            return desk;
        });
        parts.push(() -> desk.serveHostOnly("the node is shutting down or restarting: try again in a moment"));
        steps.accept("control socket " + desk.path() + (mayReveal ? ", UNSAFE: it shows keys" : ""));
    }

    /**
     * Waits until every resource that can start has started, and logs that the node is ready. Pending conditions are
     * logged in the meantime.
     *
     * @return false if the node was closed first
     * @throws BadInput if a resource fails permanently, for example because of an invalid address or a missing
     *     privilege
     */
    public boolean awaitReady() throws InterruptedException {
        try {
            upkeep.awaitSettled();
        } catch (RejectedStateException e) {
            throw badInput(e);
        }
        new Readiness(() -> isClosed ? List.of() : node.waitsFor(), System::nanoTime, Thread::sleep)
                .await("node " + node.name(), steps);
        if (!isClosed) {
            steps.accept("node " + node.name() + " is ready");
        }
        return !isClosed;
    }

    /**
     * Reloads the configuration file and logs the changes. An invalid file changes nothing.
     *
     * @param why the reason for the reload, which starts each log line
     */
    void reload(String why) {
        try {
            ReloadReply.of(reload.run()).lines().forEach(line -> steps.accept(why + ": " + line));
        } catch (BadInput e) {
            steps.accept(why + ": nothing is changed: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is shutting down
        }
    }

    /** Reloads the configuration file and returns the outcome. */
    FileReload.Outcome reload() throws InterruptedException {
        return reload.run();
    }

    /** Returns the file's plan merged with the items that commands have created on this node. */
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

    /** Runs a startup step, and reports a failure as a configuration error at the given position. */
    private static <T> T at(String place, Step<T> step) {
        try {
            return step.run();
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new BadInput(place + e.getMessage(), e);
        }
    }

    /** Closes all components, even if some fail, and then throws the first failure. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        IOException first = null;
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (IOException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
