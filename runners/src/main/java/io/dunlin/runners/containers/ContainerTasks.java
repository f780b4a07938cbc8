package io.dunlin.runners.containers;

import io.dunlin.docker.DockerPlugin;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.runners.containers.TaskEngine.Container;
import io.dunlin.runners.programs.NamespaceSockets;
import io.dunlin.runners.programs.SecretFiles;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.NodeExtension;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks as containers on the host's Docker or Podman. Containers keep running if the node stops, and the restarted
 * node adopts them.
 */
public final class ContainerTasks implements TaskRunner, NodeExtension {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final int KILLED_EXIT_CODE = 137;

    private final List<Path> sockets;
    private final Path directory;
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

    /** Starts the Docker network driver, through which Docker attaches containers. Podman does not need a driver. */
    @Override
    public Closeable startOn(
            OverlayNode node, NetworkReconciler reconciler, JoinPolicy participation, Path state, Consumer<String> log)
            throws IOException {
        if (!sockets.getFirst().endsWith(HostEngine.DOCKER)) {
            return () -> {};
        }
        DockerPlugin driver = DockerDriver.start(reconciler, participation, directory, state, log);
        node.health().include(() -> FailureLog.asProblems(driver.troubles()));
        return driver::close;
    }

    private synchronized HostEngine host() throws IOException {
        if (found == null) {
            found = HostEngine.find(sockets, directory);
        }
        return found;
    }

    @Override
    public Optional<String> waitsFor() {
        try {
            var _ = host();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String kind() {
        return TaskSpec.IMAGE;
    }

    @Override
    public RunningTask start(TaskOrder task) throws IOException, InterruptedException {
        HostEngine host = host();
        TaskEngine engine = host.api();
        try {
            Optional<Container> before = engine.find(task.id());
            if (before.isPresent() && before.get().pid() != 0) {
                host.wiring().attach(before.get().id(), task.name(), task.network());
                return new Running(host, task, before.get());
            }
            if (before.isPresent()) {
                engine.remove(before.get().id());
            }
            engine.pull(task.spec().command().getFirst(), task.spec().round() > 0);
            new SecretFiles(task.id()).write(task);
            return new Running(host, task, engine.start(task, host.wiring()));
        } catch (ClosedByInterruptException | InterruptedIOException e) {
            var _ = Thread.interrupted();
            var interrupted = new InterruptedException("the task was canceled");
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    @Override
    public TaskOutput output(String task, String position, int lines, int mostBytes) throws IOException {
        TaskEngine engine = host().api();
        Optional<Container> container = engine.find(task);
        return container.isEmpty()
                ? TaskOutput.NOTHING
                : engine.output(container.get().id(), position, lines, mostBytes);
    }

    @Override
    public void forget(String task) throws IOException {
        new SecretFiles(task).remove();
        TaskEngine engine = host().api();
        Optional<Container> container = engine.find(task);
        if (container.isPresent()) {
            engine.remove(container.get().id());
        }
    }

    @Override
    public void sweep(Set<String> wanted) throws IOException {
        for (Container container : host().api().all()) {
            if (!wanted.contains(container.task())) {
                forget(container.task());
            }
        }
    }

    private static final class Running implements RunningTask {
        private final TaskEngine engine;
        private final Wiring wiring;
        private final String endpoint;
        private final Container container;
        private final CompletableFuture<Integer> ended = new CompletableFuture<>();

        private volatile OverlayNetwork network;

        Running(HostEngine host, TaskOrder task, Container container) {
            this.engine = host.api();
            this.wiring = host.wiring();
            this.endpoint = task.name();
            this.network = task.network();
            this.container = container;
            Thread.ofVirtual().name("dunlin-container").start(this::await);
        }

        /** Waits for the container to exit, retrying across restarts of the engine. */
        private void await() {
            while (!ended.isDone()) {
                try {
                    ended.complete(engine.await(container.id()));
                } catch (IOException e) {
                    awaitDaemon();
                }
            }
        }

        private void awaitDaemon() {
            try {
                var _ = ended.get(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                completeIfRemoved();
            } catch (ExecutionException | InterruptedException e) {
                ended.cancel(false);
            }
        }

        private void completeIfRemoved() {
            try {
                if (engine.find(container.task()).isEmpty()) {
                    ended.complete(KILLED_EXIT_CODE); // the container was removed externally
                }
            } catch (IOException e) {
                // the engine is still unavailable, and the container may still be running
            }
        }

        @Override
        public String endpoint() {
            return endpoint;
        }

        @Override
        public CompletableFuture<Integer> ended() {
            return ended.copy();
        }

        @Override
        public boolean listens(Set<Integer> ports) {
            return ports.stream().allMatch(port -> NamespaceSockets.listens(container.pid(), port));
        }

        @Override
        public boolean isIdle() {
            return !NamespaceSockets.hasInboundConnections(container.pid());
        }

        @Override
        public void returnTo(OverlayNetwork again) throws IOException {
            network = again;
            wiring.attach(container.id(), endpoint, again);
        }

        @Override
        public void end(Duration grace) throws IOException {
            engine.stop(container.id(), grace);
            wiring.detach(endpoint, network);
            new SecretFiles(container.task()).remove();
        }
    }
}
