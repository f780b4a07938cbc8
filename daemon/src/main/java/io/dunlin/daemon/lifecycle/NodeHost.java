package io.dunlin.daemon.lifecycle;

import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.cni.CniRuntimes;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.docker.DockerDaemon;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What {@code overlay-node run} keeps running: the host's place in a swarm, and its node, once that has somewhere to be. */
public final class NodeHost implements SwarmHost.Node, AutoCloseable {
    private static final String IDLE =
            "no node runs here yet: \"overlay-node swarm init\" begins a swarm, and \"swarm join\" joins one";

    private final String name;
    private final Optional<Supplier<NodePlan>> file;
    private final UnaryOperator<NodePlan> given;
    private final Path directory;
    private final boolean mayReveal;
    private final Consumer<String> steps;
    private final SwarmHost swarm;
    private final ControlSocket desk;
    private volatile @Nullable NodeSupervisor node;
    private volatile @Nullable WatchPorts watchPorts;

    /**
     * Nothing happens before {@link #start}.
     *
     * @param name of the node
     * @param file reads the node's file; empty: it has none, and runs in a swarm alone
     * @param given what the plan of a node without a file gets from its command
     * @param directory for what the host keeps of its swarm
     * @param control path of the control socket
     * @param mayReveal whether whoever has the control socket may see keys
     * @param steps gets one line for each step, on any thread
     */
    public NodeHost(
            String name,
            Optional<Supplier<NodePlan>> file,
            UnaryOperator<NodePlan> given,
            Path directory,
            Path control,
            boolean mayReveal,
            Consumer<String> steps) {
        this.name = name;
        this.file = file;
        this.given = given;
        this.directory = directory;
        this.mayReveal = mayReveal;
        this.steps = steps;
        this.swarm = new SwarmHost(name, directory, this, steps);
        this.desk = new ControlSocket(control, Routes.forHost(swarm));
    }

    public String name() {
        return name;
    }

    /** Opens the ports that only show something. They stay while nodes come and go. */
    public void open(WatchPorts ports) throws IOException {
        watchPorts = ports; // before: if the second port is taken, close() finds the first
        ports.open(desk, steps);
    }

    /**
     * Brings the host back to the place that it had in its swarm, and starts its node.
     *
     * @param read what the node's file says, if it has one
     * @return the node, which is not ready yet; empty: the host is in no swarm, and has no file that says where else to be
     * @throws BadInput if this system does not go with what is asked for
     */
    public Optional<NodeSupervisor> start(Optional<NodePlan> read) throws IOException {
        swarm.resume();
        Optional<NodePlan> plan = read.or(this::plan);
        if (plan.isEmpty()) {
            desk.serveHostOnly(IDLE);
            steps.accept("control socket " + desk.path());
            steps.accept("node " + name + " waits: " + IDLE);
        }
        return plan.map(this::start);
    }

    private Optional<NodePlan> plan() {
        return file.map(Supplier::get).or(() -> swarm.plan().map(given));
    }

    private NodeSupervisor start(NodePlan plan) {
        Supplier<NodePlan> next = () -> plan().orElse(plan);
        var started = new NodeSupervisor(
                plan,
                next,
                each -> RunningNode.start(
                        closedToWorkloads(each),
                        next,
                        swarm.belonging().with(new CniRuntimes(directory)).with(new DockerDaemon(directory)),
                        desk,
                        mayReveal,
                        steps),
                each -> swarm.belonging().gossip(each),
                steps);
        node = started;
        started.startFollowing();
        return started;
    }

    private NodePlan closedToWorkloads(NodePlan plan) {
        WatchPorts ports = watchPorts;
        return ports == null ? plan : ports.closedToWorkloads(plan);
    }

    @Override
    public Optional<OverlayNode> running() {
        return Optional.ofNullable(node).map(here -> here.running().node());
    }

    @Override
    public void restart(String why) throws IOException {
        NodeSupervisor here = node;
        Optional<NodePlan> plan = plan();
        if (here != null && plan.isPresent()) {
            here.restart(why);
        } else if (here != null) {
            node = null;
            here.close();
            desk.serveHostOnly(IDLE);
            steps.accept("node " + name + " has ended: " + why);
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
            steps.accept(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Has the data path compiled before traffic comes, once nobody needs the processors. */
    public void warmUp(NodeSupervisor started) throws InterruptedException {
        SpareTime.ofThisMachine().await();
        try {
            if (started.running().warmUp()) {
                // Frees the warm-up's batches. The data path makes no garbage that would cause a collection.
                System.gc();
                steps.accept("node " + name + " is warm");
            }
        } catch (IOException e) { // the node carries packets all the same
            steps.accept("no warm-up, the first traffic will be slow: " + OneLine.of(e));
        }
    }

    /**
     * Reloads the configuration file and returns the outcome.
     *
     * @throws BadInput if the file is invalid; nothing has changed then
     * @throws IllegalStateException if no node is running
     */
    public FileReload.Outcome reload() throws InterruptedException {
        return Optional.ofNullable(node)
                .flatMap(NodeSupervisor::runningUnlessDown)
                .orElseThrow(() ->
                        new IllegalStateException("node " + name + " is not running: it reads the file when it starts"))
                .reload();
    }

    /** Has the node read its file again, and says what that changed. */
    public void reload(String why) {
        NodeSupervisor here = node;
        if (here != null) {
            here.reload(why);
        } else {
            steps.accept(why
                    + ": nothing is changed: no node runs here. If the file describes one by now, restart the program");
        }
    }

    @Override
    public void close() throws IOException {
        NodeSupervisor here = node;
        try {
            swarm.endTasks();
        } catch (IOException e) {
            steps.accept(OneLine.of(e));
        }
        try {
            if (here != null) {
                here.close();
            }
        } finally {
            if (watchPorts != null) {
                watchPorts.close();
            }
            desk.close();
            swarm.close();
        }
    }
}
