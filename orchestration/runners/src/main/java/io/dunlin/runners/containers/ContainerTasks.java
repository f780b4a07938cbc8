package io.dunlin.runners.containers;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.DockerPlugin;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.ContainerState;
import io.dunlin.runners.containers.engine.Images;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.runners.containers.logs.ContainerLog;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.NodeExtension;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks as containers on the host's Docker or Podman. Each run of a task has its own container:
 * <ol>
 *   <li>{@link ContainerLaunch} pulls the image, and creates, attaches and starts the container.
 *   <li>{@link RunningContainer} follows it. It keeps running if the node stops, and the restarted node adopts it.
 *   <li>When the run ends, {@link FinishedRuns} retires the container, which then holds only its log and its volumes.
 *   <li>When the task leaves its service's history, all its containers are removed.
 * </ol>
 */
public final class ContainerTasks implements TaskRunner, NodeExtension {
    private static final PrintableLog LOG = PrintableLog.of(ContainerTasks.class);

    /** The number of polls after which the engine's labels are read again, since a reload can change them. */
    private static final int POLLS_PER_LABEL_UPDATE = 12;

    private final List<Path> sockets;
    private final Path directory;
    private final AtomicInteger polls = new AtomicInteger();
    private volatile Map<String, String> labels = Map.of();

    private volatile Optional<Path> engineApi = Optional.empty();

    private volatile Consumer<String> log = DefaultListener.PLAIN;
    private volatile @Nullable DockerPlugin plugin;
    private @Nullable HostEngine found; // guarded by this

    /**
     * Creates a runner that uses the container engine at {@code docker.sock} or {@code podman/podman.sock} in the given
     * directory. The socket need not exist yet.
     */
    public ContainerTasks(Path directory) {
        this(
                List.of(
                        directory.resolve(HostEngine.DOCKER),
                        directory.resolve("podman").resolve(HostEngine.PODMAN)),
                directory);
    }

    private ContainerTasks(List<Path> sockets, Path directory) {
        this.sockets = sockets;
        this.directory = directory;
    }

    /** Creates a runner for the engine at the given socket. The file name determines whether it is Docker or Podman. */
    public static ContainerTasks ofSocket(Path socket) {
        Path absolute = socket.toAbsolutePath();
        if (!absolute.endsWith(HostEngine.DOCKER) && !absolute.endsWith(HostEngine.PODMAN)) {
            throw new IllegalArgumentException("invalid engine socket " + socket + ": expected a path that ends in "
                    + HostEngine.DOCKER + " or " + HostEngine.PODMAN + ", such as /run/docker.sock");
        }
        return new ContainerTasks(List.of(absolute), Objects.requireNonNull(absolute.getParent()));
    }

    /**
     * Sets the node's Engine API socket, which tasks with {@link io.dunlin.swarm.TaskOption#ENGINE_API} get in place of
     * the engine's. The socket need not exist yet. Returns this runner.
     */
    public ContainerTasks engineApi(Path socket) {
        engineApi = Optional.of(socket.toAbsolutePath());
        return this;
    }

    /** Sets the log of a runner whose {@link #startOn} is not called. Returns this runner. */
    public ContainerTasks logTo(Consumer<String> lines) {
        log = lines;
        return this;
    }

    /** Sets the Docker network driver of a runner whose {@link #startOn} is not called. */
    public void useDriver(DockerPlugin driver) {
        plugin = driver;
    }

    @Override
    public void prepare(OverlayNode node, Path state) {
        if (sockets.getFirst().endsWith(HostEngine.DOCKER)) {
            DockerDriver.prepare(node, directory, state);
        }
    }

    /** Starts the Docker network driver, through which Docker attaches containers. Podman does not need a driver. */
    @Override
    public Closeable startOn(
            OverlayNode node, NetworkReconciler reconciler, JoinPolicy participation, Path state, Consumer<String> log)
            throws IOException {
        this.log = log;
        if (!sockets.getFirst().endsWith(HostEngine.DOCKER)) {
            return () -> {};
        }
        DockerPlugin driver = DockerDriver.start(node, reconciler, participation, directory, state, log);
        plugin = driver;
        node.health().include(() -> FailureLog.asProblems(driver.troubles()));
        return driver::close;
    }

    @Override
    public void onSwarmLeft() {
        DockerPlugin driver = plugin;
        if (driver != null) {
            driver.removeStandIns();
        }
    }

    private synchronized HostEngine host() throws IOException {
        if (found == null) {
            found = HostEngine.find(sockets, directory, engineApi, log);
        }
        return found;
    }

    @Override
    public Optional<String> waitsFor() {
        HostEngine host;
        try {
            host = host();
            host.apiMounts().refresh();
            host.api().ping();
        } catch (IOException e) {
            polls.set(0);
            return Optional.of(String.valueOf(e.getMessage()));
        }
        try {
            if (polls.getAndIncrement() % POLLS_PER_LABEL_UPDATE == 0) {
                labels = host.api().labels();
                host.finished().retirePostponed();
            }
        } catch (IOException e) {
            polls.set(0);
            LOG.warn(log, "cannot synchronize with the container engine: " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Returns the labels that {@link #waitsFor} has last read. */
    @Override
    public Map<String, String> labels() {
        return labels;
    }

    /** Returns the digest that the image's tag has in its registry. If there is none, the log gives the reason. */
    public Optional<String> digest(String image, Optional<RegistryCredentials> credentials) {
        try {
            return Optional.of(new Images(host().api()).digest(image, credentials));
        } catch (IOException e) {
            LOG.info(log, "image " + image + " is used without a digest: " + e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public String kind() {
        return TaskSpec.IMAGE;
    }

    @Override
    public Optional<RunningTask> adopt(TaskOrder task) throws IOException, InterruptedException {
        try {
            HostEngine host = host();
            for (Container container : host.api().runs(task.id()).reversed()) {
                Optional<ContainerState> state = host.finished().contains(container)
                        ? Optional.empty()
                        : host.api().inspect(container);
                if (state.isPresent() && state.get().hasStarted()) {
                    return Optional.of(adopt(host, task, container, state.get()));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw unlessInterrupted(e);
        }
    }

    private static RunningTask adopt(HostEngine host, TaskOrder task, Container container, ContainerState state)
            throws IOException {
        if (!state.isRunning()) {
            return new RunningContainer(
                    Supervisor.of(task), host, container, state, Wiring.Link.NONE, Optional.empty());
        }
        host.apiMounts().follow(container, state.pid(), task.spec(), Optional.empty());
        Optional<TaskHealthCheck> check = new Images(host.api()).healthCheck(state.image());
        Wiring.Link link = host.wiring().adopt(container, state.pid(), task);
        return new RunningContainer(Supervisor.of(task), host, container, state, link, check);
    }

    @Override
    public RunningTask start(TaskOrder task) throws IOException, InterruptedException {
        try {
            HostEngine host = host();
            int run = 0;
            for (Container container : host.api().runs(task.id())) {
                run = container.run() + 1;
                killIfRetired(host, container);
                Optional<ContainerState> state =
                        container.isRetired() ? Optional.empty() : host.api().inspect(container);
                if (state.isPresent() && state.get().isRunning()) {
                    return adopt(host, task, container, state.get());
                }
                if (state.isPresent()) {
                    host.finished().discard(container);
                }
            }
            return new ContainerLaunch(host, Optional.ofNullable(host.api().isPodman() ? null : plugin), task, run)
                    .start(log);
        } catch (IOException e) {
            throw unlessInterrupted(e);
        }
    }

    /** Returns the exception, unless an interrupt caused it by closing the connection to the engine. */
    private static IOException unlessInterrupted(IOException e) throws InterruptedException {
        if (Thread.interrupted()) {
            var interrupted = new InterruptedException("the task was canceled");
            interrupted.initCause(e);
            throw interrupted;
        }
        return e;
    }

    @Override
    public Optional<LogPage> logs(String task, LogQuery query) throws IOException {
        TaskEngine engine = host().api();
        NavigableMap<Integer, ContainerLog.Source> runs = logsOf(engine, task);
        ChronoUnit resolution = engine.isPodman() ? ChronoUnit.SECONDS : ChronoUnit.NANOS;
        return runs.isEmpty() ? Optional.empty() : Optional.of(new ContainerLog(runs, resolution).read(query));
    }

    private static NavigableMap<Integer, ContainerLog.Source> logsOf(TaskEngine engine, String task)
            throws IOException {
        var runs = new TreeMap<Integer, ContainerLog.Source>();
        for (Container container : engine.runs(task)) {
            if (container.hasLog()) {
                runs.put(container.run(), parameter -> engine.log(container, parameter));
            }
        }
        return runs;
    }

    @Override
    public void forget(String task) throws IOException {
        HostEngine host = host();
        host.removeFiles(task);
        cleanUp(host, host.api().runs(task), Set.of());
    }

    @Override
    public void sweep(Set<String> wanted) throws IOException {
        sweep(wanted, Set.of());
    }

    @Override
    public void sweep(Set<String> wanted, Set<String> finished) throws IOException {
        HostEngine host = host();
        cleanUp(
                host,
                host.api().all().stream()
                        .filter(each -> !wanted.contains(each.task()))
                        .toList(),
                finished);
    }

    /**
     * Stops the containers of a task that has not been adopted, with its grace period. One that was running is retired,
     * because an interrupted run must not be adopted and count as successful. None is removed.
     */
    public void stopUnadopted(String task, TaskSpec spec) throws IOException, InterruptedException {
        HostEngine host = host();
        for (Container container : host.api().runs(task)) {
            Optional<ContainerState> before = host.api().inspect(container);
            // Without its network driver, Docker responds only about a minute after the process has exited. The
            // container is therefore retired first.
            if (before.filter(ContainerState::isRunning).isPresent()) {
                host.api().retire(container);
            }
            var stopped = new CompletableFuture<Boolean>();
            var _ = before.filter(state -> state.pid() > 0)
                    .flatMap(state -> ProcessHandle.of(state.pid()))
                    .map(process -> process.onExit().thenRun(() -> stopped.complete(true)));
            BlockingThreads.builder().name("dunlin-container-stop").start(() -> {
                try {
                    host.api().stop(container, spec.stopGrace());
                    stopped.complete(true);
                } catch (IOException | RuntimeException e) {
                    stopped.completeExceptionally(e);
                }
            });
            try {
                var _ = stopped.get();
            } catch (ExecutionException e) {
                throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
            }
        }
        host.removeFiles(task);
    }

    /** Kills a container that {@link #stopUnadopted} has retired, but has failed to stop. */
    private static void killIfRetired(HostEngine host, Container container) throws IOException {
        if (container.isRetired() && container.state().equals("running")) {
            host.api().kill(container);
        }
    }

    /**
     * Stops the containers, and removes those that do not belong to a finished task. One failure does not hold up the
     * other containers.
     *
     * @throws IOException if a container may still be running, or its secrets remain
     */
    private static void cleanUp(HostEngine host, List<Container> containers, Set<String> finished) throws IOException {
        IOException failure = null;
        for (Container container : containers) {
            boolean isKept = finished.contains(container.task());
            try {
                killIfRetired(host, container);
                if (container.isRetired()) {
                    if (!isKept) {
                        host.finished().remove(container);
                    }
                } else if (isKept) {
                    host.finished().discard(container);
                } else {
                    host.api().remove(container);
                }
                host.removeFiles(container.task());
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
