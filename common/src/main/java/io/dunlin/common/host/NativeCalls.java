package io.dunlin.common.host;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports whether this JVM can make Linux's system calls. The checks print no warning. Thread-safe. */
public final class NativeCalls {
    private NativeCalls() {}

    /** Returns why a module cannot make the calls, or empty if it can. Each module has its own native access. */
    public static Optional<String> unavailableReason(Module module) {
        return unavailableReason(
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                module.isNativeAccessEnabled(),
                module.getName());
    }

    public static Optional<String> unavailableReason(
            String system, String architecture, boolean nativeAccess, @Nullable String module) {
        if (!system.equals("Linux")) {
            return Optional.of("the operating system is " + system + ", not Linux");
        }
        if (!isX86(architecture) && !architecture.equals("aarch64")) {
            return Optional.of("the processor architecture is " + architecture + ", not x86-64 or aarch64");
        }
        return nativeAccess ? Optional.empty() : Optional.of(describeMissingAccess(module));
    }

    /** Returns the explanation and the remedy for a module that has no native access. */
    public static String describeMissingAccess(@Nullable String module) {
        return "native access is not enabled: start java with --enable-native-access="
                + Objects.requireNonNullElse(module, "ALL-UNNAMED");
    }

    /** Returns whether the architecture is x86-64, whose structure layouts differ from those of newer architectures. */
    public static boolean isX86(String architecture) {
        return architecture.equals("amd64") || architecture.equals("x86_64");
    }
}
