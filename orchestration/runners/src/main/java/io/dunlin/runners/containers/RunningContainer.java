package io.dunlin.runners.containers;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.ContainerProcess;
import io.dunlin.runners.containers.engine.ContainerState;
import io.dunlin.runners.containers.engine.HealthProbe;
import io.dunlin.runners.programs.NamespaceSockets;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** One run of a task in a container that has been started. It may already have exited. */
final class RunningContainer implements RunningTask {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** How often to ask an unreachable engine for the exit code of a process that is gone, before giving it up. */
    private static final int EXIT_CODE_ATTEMPTS = 15;

    private final HostEngine host;
    private final Container container;
    private final long pid;
    private final Optional<ContainerProcess> process;
    private final Wiring.Link link;
    private final Optional<TaskHealthCheck> healthCheck;
    private final HealthProbe probe;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    private int attempts; // confined to the waiting thread

    RunningContainer(
            Supervisor supervisor,
            HostEngine host,
            Container container,
            ContainerState state,
            Wiring.Link link,
            Optional<TaskHealthCheck> healthCheck) {
        this.host = host;
        this.container = container;
        this.pid = state.pid();
        this.process = ContainerProcess.find(container, pid);
        this.link = link;
        this.healthCheck = healthCheck;
        this.probe = new HealthProbe(host.api(), container);
        var _ = ended.whenComplete((_, _) -> host.apiMounts().forget(container));
        if (state.isRunning()) {
            supervisor
                    .loop("dunlin-container-wait", Loop.OnFailure.RESTART, () -> awaitExit() && !supervisor.isClosed())
                    .start();
        } else {
            ended.complete(state.exitCode());
        }
    }

    /** Waits for the container to exit. Returns true if that must be repeated, as after a restart of the engine. */
    private boolean awaitExit() {
        try {
            ended.complete(host.api().await(container).orElse(ContainerState.KILLED));
        } catch (IOException _) {
            // The runner's waitsFor reports that the engine is unreachable. The container may outlive it.
            if (process.filter(each -> !each.isAlive()).isPresent() && ++attempts >= EXIT_CODE_ATTEMPTS) {
                ended.complete(ContainerState.KILLED);
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
        return !ended.isDone();
    }

    @Override
    public String endpoint() {
        return container.name();
    }

    @Override
    public Optional<String> containerId() {
        return Optional.of(container.id());
    }

    @Override
    public CompletableFuture<Integer> ended() {
        return ended.copy();
    }

    @Override
    public boolean listens(Set<Integer> ports) {
        return ports.stream().allMatch(port -> NamespaceSockets.listens(pid, port));
    }

    @Override
    public boolean listensUdp(int port) {
        return NamespaceSockets.listensUdp(pid, port);
    }

    @Override
    public boolean isIdle() {
        return !NamespaceSockets.hasInboundConnections(pid);
    }

    @Override
    public void returnTo(OverlayNetwork network) throws IOException {
        link.returnTo(network);
    }

    @Override
    public Optional<TaskHealthCheck> defaultHealthCheck() {
        return healthCheck;
    }

    @Override
    public ProbeResult probe(List<String> command, Duration timeout) throws IOException, InterruptedException {
        return probe.run(command, timeout);
    }

    @Override
    public void end(Duration grace) throws IOException {

        try {
            host.finished().retire(container, grace);
        } catch (DaemonUnreachableException e) {
            // The task can move to another node only once it has stopped, so it is stopped without the engine.
            boolean hasExited = process.map(each -> each.stop(grace)).orElseGet(ended::isDone);
            if (!hasExited) {
                throw e;
            }
            host.finished().postpone(container);
            ended.complete(ContainerState.KILLED);
        }
        probe.close();
        link.close();
        host.removeFiles(container.task());
    }
}
