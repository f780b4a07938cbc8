package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.Resources;
import io.dunlin.common.host.SystemName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes this host in Docker's terms, for placement and templates. */
public final class HostDescription {
    private static final Path MEMINFO = Path.of("/proc/meminfo");
    private static final Pattern TOTAL = Pattern.compile("MemTotal:\\s+(\\d+) kB");
    private static final int MILLI = 1000;
    private static final int KIBI = 1024;

    private HostDescription() {}

    /** Returns the host's name without a DNS lookup, or an empty string if it is unknown. */
    public static String hostname() {
        return SystemName.read().orElse("");
    }

    static NodeDescription of(String hostname, SortedMap<String, String> engineLabels) {
        return new NodeDescription(
                        hostname,
                        os(System.getProperty("os.name")),
                        architecture(System.getProperty("os.arch")),
                        engineLabels)
                .version(Objects.requireNonNullElse(
                        HostDescription.class.getPackage().getImplementationVersion(), ""));
    }

    /** Converts the JVM's name of an operating system to Go's. */
    static String os(String name) {
        String word = name.toLowerCase(Locale.ROOT).split(" ", 2)[0];
        return word.equals("mac") ? "darwin" : word;
    }

    /** Converts the JVM's name of an architecture to that of uname(1), which Docker reports for a node. */
    static String architecture(String name) {
        return switch (name) {
            case "amd64" -> "x86_64";
            case "x86", "i386" -> "i686";
            case "arm" -> "armv7l";
            default -> name;
        };
    }

    /** Returns what tasks may reserve: all CPUs, and the total memory reported by /proc/meminfo (proc(5)). */
    public static Resources resources() {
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
