package io.dunlin.runners.containers.engine;

import static io.dunlin.runners.containers.engine.TaskEngine.REQUEST_TIMEOUT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.swarm.ProbeResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs health commands in one container. Thread-safe.
 * <ol>
 *   <li>Create an exec session, start it, and collect the beginning of its output.
 *   <li>Ask the engine for the exit code.
 *   <li>If the command exceeds its timeout, kill its processes directly, because the Engine API cannot stop a session.
 * </ol>
 */
public final class HealthProbe implements AutoCloseable {
    private static final int MAX_OUTPUT = 4096;

    /** The time that a busy engine gets to start a command that has already timed out, so that it can be killed. */
    private static final Duration LATE_START = Duration.ofSeconds(10);

    private final TaskEngine engine;
    private final Container container;
    private final ExecMonitors monitors = new ExecMonitors();

    public HealthProbe(TaskEngine engine, Container container) {
        this.engine = engine;
        this.container = container;
    }

    /**
     * Runs a command.
     *
     * @throws IOException if the engine gives no result
     */
    public ProbeResult run(List<String> command, Duration timeout) throws IOException, InterruptedException {
        ObjectNode config = TaskEngine.object().put("AttachStdout", true).put("AttachStderr", true);
        command.forEach(config.putArray("Cmd")::add);
        String session = "";
        try {
            session = engine.client()
                    .post(TaskEngine.path(container) + "/exec", config, REQUEST_TIMEOUT)
                    .path("Id")
                    .asText();
            return execute(session, timeout);
        } catch (IOException e) {
            if (!Thread.interrupted()) {
                throw e;
            }
            var interrupted = new InterruptedException("the health check was canceled");
            try {
                if (!session.isEmpty()) {
                    kill(session, Duration.ZERO);
                }
            } catch (IOException suppressed) {
                interrupted.addSuppressed(suppressed);
            }
            throw interrupted;
        } finally {
            if (engine.isPodman() && !session.isEmpty()) {
                monitors.release(session);
            }
        }
    }

    private ProbeResult execute(String session, Duration timeout) throws IOException {
        var output = new ByteArrayOutputStream();
        try (var deadline = new Deadline(timeout)) {
            try (InputStream stream =
                    engine.client().open("/exec/" + session + "/start", TaskEngine.object(), timeout)) {
                collect(new Frames(stream), output);
            } catch (DaemonUnreachableException _) {
                // Either the command has timed out or the engine is gone. The next request tells which.
            }
            do {
                JsonNode state = inspect(session);
                if (hasExited(state)) {
                    return new ProbeResult(
                            state.path("ExitCode").asInt() == 0, output.toString(StandardCharsets.UTF_8));
                }
            } while (deadline.pause());
        }
        kill(session, LATE_START);
        return new ProbeResult(false, "the health command timed out after " + timeout.toMillis() + " ms");
    }

    private static void collect(Frames frames, ByteArrayOutputStream output) throws IOException {
        for (Optional<Frames.Frame> frame = frames.next(); frame.isPresent(); frame = frames.next()) {
            ByteBuffer payload = frame.get().payload();
            var kept = new byte[Math.min(payload.remaining(), MAX_OUTPUT - output.size())];
            payload.get(kept);
            output.writeBytes(kept);
        }
    }

    private JsonNode inspect(String session) throws IOException {
        return engine.client().get("/exec/" + session + "/json", REQUEST_TIMEOUT);
    }

    /** Tells a finished session from one that has not started, for which Podman also reports the exit code 0. */
    private boolean hasExited(JsonNode state) {
        return engine.isPodman()
                ? state.path("CanRemove").asBoolean()
                : !state.path("Running").asBoolean() && state.path("ExitCode").isInt();
    }

    private void kill(String session, Duration patience) throws IOException {
        try (var deadline = new Deadline(patience)) {
            JsonNode state = inspect(session);
            while (!hasExited(state) && state.path("Pid").asLong() == 0 && deadline.pause()) {
                state = inspect(session);
            }
            ContainerProcess.find(container, state.path("Pid").asLong()).ifPresent(ContainerProcess::killWithChildren);
        }
    }

    /** Releases what the engine keeps for earlier commands. */
    @Override
    public void close() {
        monitors.releaseRecent();
    }
}
