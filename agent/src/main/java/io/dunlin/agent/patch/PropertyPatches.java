package io.dunlin.agent.patch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;

/**
 * Handles the system properties that the JDK reads once, and that no node can start without. If the application sets one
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
            "java.nio.channels.spi.SelectorProvider");

    private static final Patch SET =
            Patch.before("static java.lang.System.setProperty(Ljava/lang/String;Ljava/lang/String;)Ljava/lang/String;");

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        return List.of(SET);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        return Map.of(SET, values -> {
            if (values[0] instanceof String name && values[1] instanceof String value && isAlreadyRead(name)) {
                onLateValue(name, value);
            }
            return null;
        });
    }

    private static boolean isAlreadyRead(String name) {
        return READ_BY_EVERY_NODE.contains(name)
                || name.startsWith(COMMON_POOL)
                || (JDK >= 24 && name.startsWith("jdk.virtualThreadScheduler."));
    }

    private void onLateValue(String name, String value) {
        if (!value.equals(System.getProperty(name)) && !apply(name, value) && reported.add(name)) {
            Console.warn("the program sets " + name + ", which the JDK has read before main: pass it to java with -D");
        }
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
