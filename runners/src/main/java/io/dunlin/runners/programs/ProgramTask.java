package io.dunlin.runners.programs;

import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.RunningTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A task that runs a host program in its own network namespace. */
final class ProgramTask implements RunningTask {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration TRIM_INTERVAL = Duration.ofSeconds(1);

    private final ProcessHandle process;
    private final Attacher attacher;
    private volatile Endpoint endpoint;
    private final String signal;
    private final CompletableFuture<Integer> ended;
    private final Cleanup cleanup;

    /** Attaches a running program to a network. */
    interface Attacher {
        Endpoint attach(OverlayNetwork network, long pid) throws IOException;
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
     * @param process the leader of the task's session
     * @param ended completes with the program's exit code
     */
    ProgramTask(
            ProcessHandle process,
            CompletableFuture<Integer> ended,
            Endpoint endpoint,
            Attacher attacher,
            String signal,
            TaskFiles files,
            Cleanup cleanup) {
        this.process = process;
        this.endpoint = endpoint;
        this.attacher = attacher;
        this.signal = signal;
        this.cleanup = cleanup;
        this.ended = ended;
        if (files.logger().isEmpty()) {
            Thread.ofVirtual().name("dunlin-output").start(() -> trimPeriodically(new OutputFile(files.output())));
        }
    }

    /**
     * Trims the output file periodically. This is needed only for programs started by version 0.2.0. Until such a
     * program is restarted, it has no logger process and writes directly to its output file.
     */
    private void trimPeriodically(OutputFile output) {
        while (!ended.isDone()) {
            try {
                var _ = ended.get(TRIM_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                trim(output);
            } catch (ExecutionException | InterruptedException e) {
                return;
            }
        }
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
        return endpoint.spec().name();
    }

    @Override
    public CompletableFuture<Integer> ended() {
        return ended.copy();
    }

    @Override
    public boolean listens(Set<Integer> ports) {
        return ports.stream().allMatch(port -> NamespaceSockets.listens(process.pid(), port));
    }

    @Override
    public boolean isIdle() {
        return !NamespaceSockets.hasInboundConnections(process.pid());
    }

    @Override
    public void returnTo(OverlayNetwork network) throws IOException {
        endpoint = attacher.attach(network, process.pid());
    }

    @Override
    public void end(Duration grace) throws IOException {
        try {
            if (process.isAlive()) {
                signal(signal);
                if (!awaitExit(grace)) {
                    signal("KILL");
                    awaitExit(KILL_TIMEOUT);
                }
            }
            endpoint.close();
        } finally {
            cleanup.run();
        }
    }

    /**
     * Sends a signal to the program's process group. If sending fails, the caller proceeds as if the program had
     * ignored the signal.
     */
    private void signal(String name) {
        try {
            var _ = HostCommand.run("sh", "-c", "kill -s \"$1\" -- \"-$2\"", "sh", name, Long.toString(process.pid()));
        } catch (IOException e) {
            // Ignored: either the process has already exited, or the caller will send SIGKILL next.
        }
    }

    private boolean awaitExit(Duration limit) throws IOException {
        try {
            var _ = process.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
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
