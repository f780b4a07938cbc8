package io.dunlin.agent.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A JVM's memory limits, in bytes. A label adds the agent to programs whose limits were chosen without it, and it must not
 * be what makes them run out.
 *
 * @param container the limit of the container, or {@link Long#MAX_VALUE}
 */
record Headroom(long container, long heap) {
    private static final long MIB = 1 << 20;

    /** A JVM commonly needs 128 MiB beside its heap, and the agent adds about 64. */
    private static final long BESIDE_HEAP = 192 * MIB;

    /** The agent keeps about 6 MiB on the heap, and up to 8 MiB of large buffers under load. */
    private static final long MIN_HEAP = 80 * MIB;

    /** A container sees its own control group at the root, in version 2 or 1. */
    private static final List<String> LIMIT_FILES =
            List.of("/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes");

    static Headroom ofThisJvm() throws IOException {
        long container = Long.MAX_VALUE;
        for (String name : LIMIT_FILES) {
            Path file = Path.of(name);
            String limit = Files.isReadable(file) ? Files.readString(file).strip() : "max";
            if (limit.matches("\\d{1,18}")) {
                container = Long.parseLong(limit);
            }
        }
        return new Headroom(container, Runtime.getRuntime().maxMemory());
    }

    /** Returns which limit leaves no room for the agent, and how to raise it. */
    Optional<String> shortage() {
        if (heap < MIN_HEAP) {
            return Optional.of("the heap has only " + heap / MIB
                    + " MiB: set at least -Xmx96m, in a container of at least 288 MiB");
        }
        if (container - heap < BESIDE_HEAP) {
            return Optional.of(
                    "the container's memory limit of " + container / MIB + " MiB is less than " + BESIDE_HEAP / MIB
                            + " MiB above the heap's " + heap / MIB + " MiB: raise the limit, or lower the heap");
        }
        return Optional.empty();
    }
}
