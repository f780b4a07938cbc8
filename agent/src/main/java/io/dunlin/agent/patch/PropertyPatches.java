package io.dunlin.agent.patch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.io.IOException;
import java.security.Security;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles the system and security properties that the JDK reads once, and that no node can start without. If the application sets one
 * of them, its {@link LateProperties} apply the value. They patch the JDK only then, so other programs pay nothing for them. If a value
 * cannot be applied, a warning says that it came too late.
 */
final class PropertyPatches implements PatchGroup {
    private static final Set<String> READ_BY_FIRST_LOOKUP =
            Set.of(AddressPreferences.IPV4_STACK, AddressPreferences.IPV6_ADDRESSES, HostsFile.PROPERTY);
    private static final Set<String> READ_BY_EVERY_NODE = Set.of(
            SeedSource.SYSTEM_PROPERTY,
            "java.security.properties",
            "java.util.Arrays.useLegacyMergeSort",
            "jdk.includeInExceptions",
            "jdk.lang.Process.launchMechanism",
            "crypto.policy",
            SeedSource.SECURITY_PROPERTY,
            "jdk.crypto.disabledAlgorithms",
            "jdk.security.defaultKeySize",
            "jdk.security.provider.preferred",
            "java.nio.channels.spi.SelectorProvider");

    private static final Patch SET =
            Patch.after("static java.lang.System.setProperty(Ljava/lang/String;Ljava/lang/String;)Ljava/lang/String;");

    private static final Patch SET_SECURITY =
            Patch.before("static java.security.Security.setProperty(Ljava/lang/String;Ljava/lang/String;)V");

    /** TLS calls this method, whose {@code System.Logger} would fix the logging backend before {@code main} configures it. */
    private static final Patch SECURITY_LOG =
            Patch.before("static jdk.internal.event.EventHelper.isLoggingSecurity()Z");

    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final JavaBase javaBase;

    /** These properties were given with {@code -D}, so the JDK has already discarded what another value would need. */
    private final Set<String> fixed = new HashSet<>();

    private volatile boolean hasApplicationLookedUp;

    /** Guarded by this object's monitor. */
    private final Map<Class<?>, LateProperties> installed = new HashMap<>();

    PropertyPatches(JavaBase javaBase) {
        this.javaBase = javaBase;
        for (String name : READ_BY_FIRST_LOOKUP) {
            if (!System.getProperty(name, "false").equals("false")) {
                fixed.add(name);
            }
        }
    }

    /** Records a lookup. Without the agent, the JDK would ignore the address properties after the application's first one. */
    void onLookup() {
        if (!hasApplicationLookedUp && !Caller.isNode()) {
            hasApplicationLookedUp = true;
        }
    }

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
        return setterHooks();
    }

    /** Returns the hooks that must be connected before {@code main} runs. */
    Map<Patch, Hook> setterHooks() {
        return Map.of(
                SET, values -> onSet(values, (String) values[2], "pass it to java with -D"),
                SET_SECURITY,
                        values -> values[0] instanceof String name && isAlreadyRead(name)
                                ? onSet(
                                        values,
                                        Security.getProperty(name),
                                        "put it in a file, and pass -Djava.security.properties=FILE")
                                : null);
    }

    private @Nullable Object onSet(Object[] values, @Nullable String previous, String remedy) {
        if (values[0] instanceof String name
                && values[1] instanceof String value
                && isAlreadyRead(name)
                && !value.equals(previous == null ? defaultOf(name) : previous)
                && !tryToApply(name, value)
                && reported.add(name)) {
            Console.warn("the program sets " + name + ", which the JDK has read before main: " + remedy);
        }
        return null;
    }

    private static @Nullable String defaultOf(String name) {
        return switch (name) {
            case AddressPreferences.IPV4_STACK, AddressPreferences.IPV6_ADDRESSES -> "false";
            case "crypto.policy" -> "unlimited";
            default -> null;
        };
    }

    private boolean isAlreadyRead(String name) {
        return READ_BY_EVERY_NODE.contains(name)
                || name.startsWith(CommonPoolSize.PREFIX)
                || name.startsWith("security.provider.")
                || (READ_BY_FIRST_LOOKUP.contains(name) && !hasApplicationLookedUp);
    }

    private synchronized boolean tryToApply(String name, String value) {
        try {
            LateProperties late = fixed.contains(name) ? null : handlerOf(name);
            return late != null && late.apply(name, value);
        } catch (ReflectiveOperationException
                | IOException
                | IllegalArgumentException
                | SecurityException
                | UnsupportedJdkException e) {
            Console.log(Console.Level.DEBUG, "cannot apply the property " + name, e);
            return false;
        }
    }

    private @Nullable LateProperties handlerOf(String name) {
        return switch (name) {
            case AddressPreferences.IPV4_STACK, AddressPreferences.IPV6_ADDRESSES ->
                installed.computeIfAbsent(AddressPreferences.class, _ -> new AddressPreferences(javaBase));
            case HostsFile.PROPERTY -> installed.computeIfAbsent(HostsFile.class, _ -> new HostsFile(javaBase));
            case SeedSource.SYSTEM_PROPERTY, SeedSource.SECURITY_PROPERTY ->
                installed.computeIfAbsent(SeedSource.class, _ -> new SeedSource(javaBase));
            case CommonPoolSize.PROPERTY -> installed.computeIfAbsent(CommonPoolSize.class, _ -> new CommonPoolSize());
            default -> null;
        };
    }
}
