package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.state.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the host resources that are available to tasks: all CPUs, and the total memory reported by /proc/meminfo
 * (proc(5)).
 */
public final class HostResources {
    private static final Path MEMINFO = Path.of("/proc/meminfo");
    private static final Pattern TOTAL = Pattern.compile("MemTotal:\\s+(\\d+) kB");
    private static final int MILLI = 1000;
    private static final int KIBI = 1024;

    private HostResources() {}

    public static Resources get() {
        return new Resources((long) MILLI * Runtime.getRuntime().availableProcessors(), memory());
    }

    private static long memory() {
        try {
            Matcher total = TOTAL.matcher(Files.readString(MEMINFO));
            return total.find()
                    ? Long.parseLong(total.group(1)) * KIBI
                    : Runtime.getRuntime().maxMemory();
        } catch (IOException e) {
            return Runtime.getRuntime().maxMemory(); // Not Linux: fall back to the JVM's maximum heap size.
        }
    }
}
