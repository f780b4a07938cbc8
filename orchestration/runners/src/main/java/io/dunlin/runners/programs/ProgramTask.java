package io.dunlin.runners.programs;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A task that runs a host program in its own network namespace. */
final class ProgramTask implements RunningTask {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private final SessionLeader leader;
    private final WorkloadEndpoints endpoints;
    private final String endpoint;
    private final Executor executor;
    private final String signal;
    private final Cleanup cleanup;

    /** Starts a command inside the task. */
    interface Executor {
        Process exec(List<String> command, boolean hasPidNamespace) throws IOException;
    }

    /**
     * Kills any processes that have escaped the task's process session, and removes the task's remaining resources from
     * the host.
     */
    interface Cleanup {
        void run() throws IOException;
    }

    /**
     * Creates the task of a running program.
     *
     * @param signal the name of the stop signal
     */
    ProgramTask(SessionLeader leader, WorkloadEndpoints endpoints, Executor executor, String signal, Cleanup cleanup) {
        this.leader = leader;
        this.endpoints = endpoints;
        this.endpoint = endpoints.endpoints().getFirst().spec().name();
        this.executor = executor;
        this.signal = signal;
        this.cleanup = cleanup;
    }

    @Override
    public String endpoint() {
        return endpoint;
    }

    @Override
    public CompletableFuture<Integer> ended() {
        return leader.ended().copy();
    }

    @Override
    public boolean listens(Set<Integer> ports) {
        return ports.stream().allMatch(port -> NamespaceSockets.listens(leader.pid(), port));
    }

    @Override
    public boolean listensUdp(int port) {
        return NamespaceSockets.listensUdp(leader.pid(), port);
    }

    @Override
    public boolean isIdle() {
        return !NamespaceSockets.hasInboundConnections(leader.pid());
    }

    @Override
    public void returnTo(OverlayNetwork network) throws IOException {
        // The endpoint of an adopted program is placed by its PID, which another process may have by now.
        if (leader.process().isAlive()) {
            endpoints.returnTo(network);
        }
    }

    @Override
    public ProbeResult probe(List<String> command, Duration timeout) throws IOException, InterruptedException {
        boolean hasPidNamespace = leader.awaitNamespaces(timeout);
        return HealthProbe.await(executor.exec(command, hasPidNamespace), timeout);
    }

    @Override
    public void end(Duration grace) throws IOException {
        try {
            if (!leader.ended().isDone() && Processes.mayBeAlive(leader.process())) {
                TaskProcesses.signalGroup(leader.pid(), signal);
                if (!awaitExit(grace)) {
                    TaskProcesses.signalGroup(leader.pid(), "KILL");
                    awaitExit(KILL_TIMEOUT);
                }
            }
            endpoints.close();
        } finally {
            cleanup.run();
        }
    }

    private boolean awaitExit(Duration limit) throws IOException {
        try {
            var _ = leader.ended().get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false; // the node is shutting down and cannot wait, so the program is killed
        }
    }
}
