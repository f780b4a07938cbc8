package io.dunlin.common.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Asks the operating system for the host's name. {@code InetAddress.getLocalHost} would also resolve the name, which can
 * block or fail, and makes the JDK read the resolver settings before the application has set them.
 */
public final class SystemName {
    private static final Path LINUX = Path.of("/proc/sys/kernel/hostname");
    private static final int MAX_BYTES = 256;

    private SystemName() {}

    /** Returns the name, or empty if neither the system nor the variable {@code HOSTNAME} has one. */
    public static Optional<String> read() {
        String name;
        try {
            name = Files.isReadable(LINUX) ? Files.readString(LINUX) : withoutProc();
        } catch (IOException _) {
            name = System.getenv().getOrDefault("HOSTNAME", ""); // A minimal container has neither /proc nor uname.
        }
        return name.isBlank() ? Optional.empty() : Optional.of(name.strip());
    }

    private static String withoutProc() throws IOException {
        String windows = System.getenv("COMPUTERNAME");
        if (windows != null) {
            return windows;
        }
        Process uname = new ProcessBuilder("/usr/bin/uname", "-n").start();
        try (InputStream output = uname.getInputStream()) {
            return new String(output.readNBytes(MAX_BYTES), UTF_8);
        }
    }
}
