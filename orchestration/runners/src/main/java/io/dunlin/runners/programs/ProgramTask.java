package io.dunlin.runners.programs;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.runners.output.OutputFile;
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

    private static final Duration TRIM_INTERVAL = Duration.ofSeconds(1);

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
     * Starts supervising a program.
     *
     * @param signal the name of the stop signal
     */
    ProgramTask(
            Supervisor supervisor,
            SessionLeader leader,
            WorkloadEndpoints endpoints,
            Executor executor,
            String signal,
            TaskFiles files,
            Cleanup cleanup) {
        this.leader = leader;
        this.endpoints = endpoints;
        this.endpoint = endpoints.endpoints().getFirst().spec().name();
        this.executor = executor;
        this.signal = signal;
        this.cleanup = cleanup;
        if (files.logger().isEmpty()) {
            var output = new OutputFile(files.output());
            supervisor
                    .loop(
                            "dunlin-output-trim",
                            Loop.OnFailure.RESTART,
                            () -> trimLater(output) && !supervisor.isClosed())
                    .start();
        }
    }

    /**
     * Trims the output file after an interval, or returns false if the program exits first.
     * This is needed only for programs started by version 0.2.0. Until such a
     * program is restarted, it has no logger process and writes directly to its output file.
     */
    private boolean trimLater(OutputFile output) throws InterruptedException {
        if (SessionLeader.completesWithin(leader.ended(), TRIM_INTERVAL)) {
            return false;
        }
        trim(output);
        return true;
    }

    private static void trim(OutputFile output) {
        try {
            output.trim(OutputBudget.DEFAULT.maxShare());
        } catch (IOException e) {
            // Ignored: trimming is retried at the next interval, and monitoring disk space is left to the host.
        }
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
