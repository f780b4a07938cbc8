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
 * A node as a {@link NodePlan} says. Its networks are there from the start; endpoints and services are kept up for as long as it runs ({@link Upkeep}). What
 * was started is ended in reverse order, at the end or where a later part fails.
 */
public final class RunningNode implements AutoCloseable {

    private final Deque<Part> parts = new ArrayDeque<>();
    private final OverlayNode node;
    private final Upkeep upkeep = new Upkeep();
    private final Consumer<String> steps;
    private final FileReload reload;
    private volatile boolean isClosed;

    /** @param plan the part of the file's plan that the node can have now */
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
     * Starts the node, its networks and its control socket. Endpoints and services follow: {@link #awaitReady}.
     *
     * @param file reads the node's file again, for {@link #reload}
     * @param belonging to a swarm, or to nothing
     * @param desk where it is asked
     * @param mayReveal whether whoever has the control socket may see keys
     * @param steps gets one line for each step, on any thread
     * @return empty if the interface that the plan's address was read from has another one by now
     * @throws BadInput this system does not go with the plan: an address that is not its own, a port in use, a missing privilege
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

    /** As {@link OverlayNode#warmUp}. */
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
        parts.push(() -> desk.serveHostOnly("the node is ending, or starts anew: ask again in a moment"));
        steps.accept("control socket " + desk.path() + (mayReveal ? ", UNSAFE: it shows keys" : ""));
    }

    /**
     * Returns when everything that can be up is up, and says so. What it waits for is said meanwhile.
     *
     * @return false if it was closed before
     * @throws BadInput if something can never be up: an address that does not fit, a missing privilege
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
     * Brings the node to what its file says now, and tells what that changed. A file that is wrong changes nothing.
     *
     * @param why it is read again, for people
     */
    void reload(String why) {
        try {
            ReloadReply.of(reload.run()).lines().forEach(line -> steps.accept(why + ": " + line));
        } catch (BadInput e) {
            steps.accept(why + ": nothing is changed: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is ending
        }
    }

    /** Reloads the configuration file and returns the outcome. */
    FileReload.Outcome reload() throws InterruptedException {
        return reload.run();
    }

    /** What a file says, and what commands have made here. */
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

    /** What the library or the system refuses when something is started is the fault of what was asked for there. */
    private static <T> T at(String place, Step<T> step) {
        try {
            return step.run();
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new BadInput(place + e.getMessage(), e);
        }
    }

    /** Takes everything down, also where some of it fails; the first failure is thrown at the end. */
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
