package io.dunlin.daemon.swarm;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.runners.TaskRunners;
import io.dunlin.runners.containers.ContainerTasks;
import io.dunlin.runners.programs.Programs;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Stops the tasks that an earlier node has left running, while no node runs that could adopt them. They have no
 * network, so there is nothing to drain.
 *
 * @param assigned the specifications of the node's tasks, by task ID
 */
record SurvivingTasks(Path directory, Optional<ContainerTasks> containers, Map<String, TaskSpec> assigned) {
    /**
     * Stops the assigned tasks gracefully, and kills any others.
     *
     * @param kept the IDs of the assigned programs whose state is left for the next agent
     * @param finished the IDs of the other tasks whose logs are kept
     * @throws IOException if a task may still be running
     */
    void stop(Set<String> kept, Set<String> finished) throws IOException {
        var programs = (Programs) TaskRunners.programs(directory);
        var stops = new ArrayList<Callable<Boolean>>();
        assigned.forEach((task, spec) -> stops.add(() -> {
            if (spec.kind().equals(TaskSpec.PROGRAM)) {
                programs.stopUnadopted(task, spec);
            } else {
                containers
                        .orElseThrow(() -> new IOException("the node was started without --docker"))
                        .stopUnadopted(task, spec);
            }
            return true;
        }));
        try {
            Optional<Throwable> failure = runAll(stops);
            programs.sweep(kept, finished);
            if (failure.isPresent()) {
                throw new IOException(failure.get().getMessage(), failure.get());
            }
            if (containers.isPresent() && containers.get().waitsFor().isEmpty()) {
                // Docker cannot remove the containers that have just stopped while it waits for its network driver.
                containers.get().sweep(assigned.keySet(), finished);
            }
        } catch (IOException e) {
            throw new IOException("some tasks may still be running: " + e.getMessage(), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while stopping this node's tasks: some may still be running");
        }
    }

    /** Runs the actions concurrently, and returns the first failure once all have ended. */
    private static Optional<Throwable> runAll(List<Callable<Boolean>> actions) throws InterruptedException {
        try (ExecutorService executor = BlockingThreads.executor()) {
            return executor.invokeAll(actions).stream()
                    .filter(each -> each.state() == Future.State.FAILED)
                    .map(Future::exceptionNow)
                    .findFirst();
        }
    }
}
