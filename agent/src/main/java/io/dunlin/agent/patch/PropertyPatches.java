package io.dunlin.agent.patch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the system and security properties that the JDK reads once, and that no node can start without. If the application sets one
 * of them, the value is applied where the JDK allows that. Otherwise, a warning tells that it came too late.
 */
final class PropertyPatches implements PatchGroup {
    private static final int JDK = Runtime.version().feature();
    private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.";
    private static final Set<String> READ_BY_EVERY_NODE = Set.of(
            "java.net.preferIPv4Stack",
            "java.net.preferIPv6Addresses",
            "jdk.net.hosts.file",
            "java.security.egd",
            "java.security.properties",
            "java.util.Arrays.useLegacyMergeSort",
            "jdk.includeInExceptions",
            "crypto.policy",
            "securerandom.source",
            "jdk.crypto.disabledAlgorithms",
            "jdk.security.defaultKeySize",
            "jdk.security.provider.preferred",
            "java.nio.channels.spi.SelectorProvider");

    private static final Patch SET =
            Patch.before("static java.lang.System.setProperty(Ljava/lang/String;Ljava/lang/String;)Ljava/lang/String;");

    private static final Patch SET_SECURITY =
            Patch.before("static java.security.Security.setProperty(Ljava/lang/String;Ljava/lang/String;)V");

    /** TLS calls this method, whose {@code System.Logger} would fix the logging backend before {@code main} configures it. */
    private static final Patch SECURITY_LOG =
            Patch.before("static jdk.internal.event.EventHelper.isLoggingSecurity()Z");

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        return List.of(SET, SET_SECURITY, SECURITY_LOG);
    }

    @Override
    public Map<Patch, Hook> earlyHooks() {
        return Map.of(SECURITY_LOG, _ -> Caller.isAgent() ? false : null);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        return Map.of(
                SET, onSet(System::getProperty, "pass it to java with -D"),
                SET_SECURITY,
                        onSet(Security::getProperty, "put it in a file, and pass -Djava.security.properties=FILE"));
    }

    private Hook onSet(Function<String, @Nullable String> current, String remedy) {
        return values -> {
            if (values[0] instanceof String name
                    && values[1] instanceof String value
                    && isAlreadyRead(name)
                    && !value.equals(current.apply(name))
                    && !apply(name, value)
                    && reported.add(name)) {
                Console.warn("the program sets " + name + ", which the JDK has read before main: " + remedy);
            }
            return null;
        };
    }

    private static boolean isAlreadyRead(String name) {
        return READ_BY_EVERY_NODE.contains(name)
                || name.startsWith(COMMON_POOL)
                || name.startsWith("security.provider.")
                || (JDK < 21 && name.startsWith("user.") && name.endsWith(".format"))
                || (JDK >= 25 && name.equals("jdk.lang.Process.launchMechanism"))
                || (JDK >= 24 && name.startsWith("jdk.virtualThreadScheduler."));
    }

    private static boolean apply(String name, String value) {
        if (!name.equals(COMMON_POOL + "parallelism")) {
            return false;
        }
        try {
            // Java 17 lacks this method, and the pool refuses if the property was also given with -D.
            ForkJoinPool.class
                    .getMethod("setParallelism", int.class)
                    .invoke(ForkJoinPool.commonPool(), Integer.parseInt(value));
            return true;
        } catch (ReflectiveOperationException | NumberFormatException e) {
            Console.log(Console.Level.DEBUG, "cannot resize the common pool", e);
            return false;
        }
    }
}
