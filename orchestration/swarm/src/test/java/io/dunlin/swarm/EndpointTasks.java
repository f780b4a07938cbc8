package io.dunlin.swarm;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs tasks that consist of an endpoint. The command {@code bad} cannot start, and {@code job} exits at once. */
final class EndpointTasks implements TaskRunner {
    private static final String KIND = "endpoint";

    /** The orders of all tasks that have started. */
    final List<TaskOrder> started = new CopyOnWriteArrayList<>();

    /** Tasks do not stop before this completes. */
    volatile CompletableFuture<Boolean> mayStop = CompletableFuture.completedFuture(true);

    static TaskSpec spec(String command) {
        return TaskSpec.of(KIND, command).stop(null, Duration.ZERO);
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public RunningTask start(TaskOrder task) throws IOException {
        String command = task.spec().command().getFirst();
        if (command.equals("bad")) {
            throw new IOException("no such command");
        }
        Endpoint endpoint =
                task.network().attach(EndpointSpec.named(task.name()).inMemory());
        started.add(task);
        var ended = command.equals("job") ? CompletableFuture.completedFuture(0) : new CompletableFuture<Integer>();
        return new RunningTask() {
            @Override
            public String endpoint() {
                return task.name();
            }

            @Override
            public CompletableFuture<Integer> ended() {
                return ended;
            }

            @Override
            public void end(Duration grace) throws IOException {
                mayStop.join();
                endpoint.close();
            }
        };
    }
}
