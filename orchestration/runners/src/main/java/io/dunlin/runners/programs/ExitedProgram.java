package io.dunlin.runners.programs;

import io.dunlin.swarm.RunningTask;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A program that exited while the node was not running.
 *
 * @param cleanup removes the task's remaining resources from the host
 */
record ExitedProgram(int code, ProgramTask.Cleanup cleanup) implements RunningTask {
    @Override
    public String endpoint() {
        return "";
    }

    @Override
    public CompletableFuture<Integer> ended() {
        return CompletableFuture.completedFuture(code);
    }

    @Override
    public void end(Duration grace) throws IOException {
        cleanup.run();
    }
}
