package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.state.NodeDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;

/** Describes this host in Docker's terms, for placement constraints and templates. */
public final class HostDescription {
    private static final Path HOSTNAME = Path.of("/proc/sys/kernel/hostname");

    private HostDescription() {}

    /** Returns the host's name without a DNS lookup, or an empty string if it is unknown. */
    public static String hostname() {
        try {
            return Files.readString(HOSTNAME).strip();
        } catch (IOException _) {
            // This is not Linux. Windows and most shells provide the name in the environment.
            return Objects.requireNonNullElse(
                    System.getenv("COMPUTERNAME"), Objects.requireNonNullElse(System.getenv("HOSTNAME"), ""));
        }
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
}
