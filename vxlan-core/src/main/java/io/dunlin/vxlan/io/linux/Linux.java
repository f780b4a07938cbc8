package io.dunlin.vxlan.io.linux;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether this package can be used on the current platform. The check loads no native code and prints no
 * warning. Thread-safe.
 */
public final class Linux {
    private Linux() {}

    /** Returns whether the platform supports this package's TUN devices and sockets. Privileges are not checked. */
    public static boolean isAvailable() {
        return unavailableReason().isEmpty();
    }

    /**
     * Returns a one-line explanation of why this package is unavailable, with a remedy if there is one, or empty if it
     * is available.
     */
    public static Optional<String> unavailableReason() {
        if (Runtime.version().feature() < 21) { // The agent also runs on Java 17.
            return Optional.of("system calls need Java 21 or newer");
        }
        return unavailableReason(
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Linux.class.getModule().isNativeAccessEnabled(),
                Linux.class.getModule().getName());
    }

    static Optional<String> unavailableReason(
            String system, String architecture, boolean nativeAccess, @Nullable String module) {
        if (!system.equals("Linux")) {
            return Optional.of("the operating system is " + system + ", not Linux");
        }
        if (!isX86(architecture) && !architecture.equals("aarch64")) {
            return Optional.of("the processor architecture is " + architecture + ", not x86-64 or aarch64");
        }
        if (!nativeAccess) {
            return Optional.of("native access is not enabled: start java with --enable-native-access="
                    + (module == null ? "ALL-UNNAMED" : module));
        }
        return Optional.empty();
    }

    /** Returns whether the architecture is x86-64, whose structure layouts differ from those of newer architectures. */
    static boolean isX86(String architecture) {
        return architecture.equals("amd64") || architecture.equals("x86_64");
    }
}
