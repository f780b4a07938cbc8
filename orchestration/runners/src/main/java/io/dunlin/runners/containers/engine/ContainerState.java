package io.dunlin.runners.containers.engine;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * What the engine knows about a container's process.
 *
 * @param hasStarted whether the program has ever been started
 * @param pid the PID of the main process, or 0 if there is none. With Podman, an initialized container has a process
 *     before it is started
 * @param exitCode the exit code, if the container has started and has no process
 * @param image the ID of the container's image
 */
public record ContainerState(boolean hasStarted, long pid, int exitCode, String image) {
    /** The exit code of a process that was killed. It also stands for an exit code that was lost. */
    public static final int KILLED = 137;

    static ContainerState of(JsonNode container) {
        JsonNode state = container.path("State");
        // After a power failure, Podman reports the exit code 0 and no exit time for a container that was running.
        int exitCode = state.path("ExitCode").asInt();
        return new ContainerState(
                isSet(state.path("StartedAt")),
                state.path("Pid").asLong(),
                exitCode == 0 && !isSet(state.path("FinishedAt")) ? KILLED : exitCode,
                container.path("Image").asText());
    }

    /** Returns whether a time differs from Go's zero time. */
    private static boolean isSet(JsonNode time) {
        return !time.asText().isEmpty() && !time.asText().startsWith("0001-");
    }

    public boolean isRunning() {
        return hasStarted && pid != 0;
    }
}
