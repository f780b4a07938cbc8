package io.dunlin.agent;

import java.lang.instrument.Instrumentation;
import java.lang.reflect.InvocationTargetException;
import java.util.HashSet;
import java.util.Set;

/**
 * The agent's entry point. This class is compiled for Java 8 (see agent/pom.xml), so that an outdated JVM prints one
 * line instead of aborting. For the same reason it avoids recent APIs and loads the rest by name.
 */
public final class Premain {
    private static final int FAILED = 1;
    private static final int BAD_INPUT = 2;

    /** The options of the first {@code -javaagent} flag that named this agent. The JVM runs agents one at a time. */
    private static final Set<String> FIRST_OPTIONS = new HashSet<>();

    private Premain() {}

    /** Returns when the JVM is on the overlay, or exits. An exception from this method would abort the JVM. */
    public static void premain(String flag, Instrumentation instrumentation) {
        String options = flag == null ? "" : flag;
        String version = System.getProperty("java.specification.version", "unknown");
        if (isInheritedByCommandLine()) {
            return;
        }
        if (!isSupported(version)) {
            exit(
                    BAD_INPUT,
                    "the agent needs Java 17, or 21 or newer, but this is Java " + version + " ("
                            + System.getProperty("java.home") + "); in a checkout, tools/fetch-jdk downloads one");
        } else if (FIRST_OPTIONS.isEmpty()) {
            FIRST_OPTIONS.add(options);
            launch(options, instrumentation);
        } else if (FIRST_OPTIONS.contains(options)) {
            System.err.println("dunlin: warning: the agent is given twice with the same options, and starts once");
        } else {
            exit(
                    BAD_INPUT,
                    "the agent is given twice with different options: keep one -javaagent flag"
                            + " (also check JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS)");
        }
    }

    private static void launch(String options, Instrumentation instrumentation) {
        try {
            Class.forName("io.dunlin.agent.AgentClassLoader")
                    .getMethod("launch", String.class, Instrumentation.class)
                    .invoke(null, options, instrumentation);
        } catch (InvocationTargetException e) {
            exit(FAILED, "the agent cannot start: " + e.getCause());
        } catch (ReflectiveOperationException | LinkageError e) {
            exit(FAILED, "the agent's jar is damaged: " + e);
        }
    }

    /** A shell that sets the agent for every JVM also passes it to {@code overlay-node status}, which needs no node. */
    private static boolean isInheritedByCommandLine() {
        String inherited = System.getenv("JAVA_TOOL_OPTIONS") + " " + System.getenv("JDK_JAVA_OPTIONS");
        return inherited.contains("-javaagent:")
                && System.getProperty("sun.java.command", "")
                        .matches("(?s)(io\\.dunlin\\.cli\\.\\w+|\\S*overlay-node\\.jar)( .*)?");
    }

    private static boolean isSupported(String version) {
        try {
            int release = Integer.parseInt(version);
            return release == 17 || release >= 21;
        } catch (NumberFormatException e) {
            return false; // Java 8 reports its version as "1.8".
        }
    }

    private static void exit(int status, String message) {
        System.err.println("dunlin: error: " + message);
        System.exit(status);
    }
}
