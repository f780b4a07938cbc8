package io.dunlin.runners.programs;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.swarm.ProbeResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for the result of one run of a health command. */
final class HealthProbe {
    /** The amount of output to keep, as in Docker. The rest is read and discarded. */
    static final int MAX_OUTPUT_BYTES = 4096;

    /** The time to wait for the end of the output, which a child of the command may keep open. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration REAP_TIMEOUT = Duration.ofMillis(500);

    private HealthProbe() {}

    /**
     * Waits for a health command, and then kills any process that remains in its process group.
     *
     * @param process the leader of the command's process group
     */
    static ProbeResult await(Process process, Duration timeout) throws InterruptedException {
        var output = new ByteArrayOutputStream();
        Thread reader = BlockingThreads.builder()
                .name("dunlin-health-output")
                .start(() -> read(process.getInputStream(), output));
        boolean hasExited;
        try {
            hasExited = process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (!hasExited) {
                killChildren(process);
            }
        } finally {
            // The process is killed first, because it may not have created its group yet.
            process.toHandle().destroyForcibly();
            TaskProcesses.signalGroup(process.pid(), "KILL");
        }
        if (!hasExited) {
            return new ProbeResult(false, "the health command exceeded its timeout of " + timeout.toMillis() + " ms");
        }
        var _ = reader.join(OUTPUT_TIMEOUT);
        String text = output.toString(StandardCharsets.UTF_8);
        int code = process.exitValue();
        return new ProbeResult(code == 0, code != 0 && text.isBlank() ? "exit code " + code : text);
    }

    /**
     * Lets {@code nsenter} reap the command that it has forked into a PID namespace. As an orphan, the command would depend
     * on the host's init process for that, and the task cannot exit while its namespace has a zombie.
     */
    private static void killChildren(Process process) throws InterruptedException {
        if (process.info().command().filter(path -> path.endsWith("/nsenter")).isPresent()) {
            process.children().forEach(ProcessHandle::destroyForcibly);
            var _ = process.waitFor(REAP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private static void read(InputStream input, ByteArrayOutputStream output) {
        try (input) {
            byte[] buffer = new byte[MAX_OUTPUT_BYTES];
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                output.write(buffer, 0, Math.min(count, MAX_OUTPUT_BYTES - output.size()));
            }
        } catch (IOException e) {
            // The JDK closes the pipe when the command exits. The verdict depends only on the exit code.
        }
    }
}
