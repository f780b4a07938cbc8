package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.common.host.NativeCalls;
import java.util.Optional;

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

    /** Links the system calls, if they are available. Their first use would otherwise wait tens of milliseconds for that. */
    public static void link() {
        if (isAvailable()) {
            var _ = FileCalls.effectiveUser();
        }
    }

    /**
     * Returns a one-line explanation of why this package is unavailable, with a remedy if there is one, or empty if it
     * is available.
     */
    public static Optional<String> unavailableReason() {
        return NativeCalls.unavailableReason(Linux.class.getModule());
    }
}
