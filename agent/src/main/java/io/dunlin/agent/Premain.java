package io.dunlin.agent;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * The agent's entry point. This class is compiled for Java 8 (see agent/pom.xml), so that an outdated JVM prints one
 * line instead of aborting. For the same reason it avoids recent APIs and loads the rest by name.
 */
public final class Premain {
    private static final int FAILED = 1;
    private static final int BAD_INPUT = 2;
    private static final int OLDEST_JAVA = 25;

    private static final File PROC = new File("/proc");
    private static final String AGENT_FLAG = "-javaagent:";

    /** Begins the options of the agent that the label {@code dunlin/encryption} adds. */
    private static final String LABEL = "kubernetes=";

    /** The options of the first {@code -javaagent} flag that named this agent. The JVM runs agents one at a time. */
    private static final Set<String> FIRST_OPTIONS = new HashSet<>();

    /** The tools that run from the class path: JShell's second JVM, and Dunlin's command line. */
    private static final String TOOLS = "jdk\\.jshell\\.[\\w.]+|io\\.dunlin\\.cli\\.\\w+|\\S*overlay-node\\.jar";

    /** These parts of the JDK run the user's source file or are servers, and would be exposed without the agent. */
    private static final String JDK_PROGRAMS =
            "(jdk\\.httpserver|java\\.rmi|jdk\\.jstatd)/.*|jdk\\.compiler/.*\\.launcher\\..*";

    private Premain() {}

    /** Returns when the JVM is on the overlay, or exits. An exception from this method would abort the JVM. */
    public static void premain(String flag, Instrumentation instrumentation) {
        String options = flag == null ? "" : flag;
        boolean isPermissive = options.startsWith(LABEL + "permissive");
        if (isPermissive && hasSecurityManager()) {
            stepAside(whyUnsupported());
            return;
        }
        boolean isFromExec = options.startsWith(LABEL) && Exec.hasStartedThis(PROC);
        if (isPermissive && isFromExec && !mayBeTool() && Exec.findsMember(PROC)) {
            stepAside("another program of this pod, such as its first JVM, has port 7948");
            return;
        }
        if (isInherited() && (isTool() || isOwnCommand())) {
            return;
        }
        if (isPermissive && System.getProperty("java.vm.name", "").contains("OpenJ9")) {
            stepAside("the agent is not tested on OpenJ9");
            return;
        }
        if (isPermissive && !whyUnsupported().isEmpty()) {
            stepAside(whyUnsupported());
            return;
        }
        requireSupportedJava();
        if (options.startsWith(LABEL) && hasOwnAgent(instrumentation)) {
            giveWay(isPermissive);
        } else if (FIRST_OPTIONS.isEmpty()) {
            FIRST_OPTIONS.add(options);
            launch(options, instrumentation, isFromExec);
        } else if (FIRST_OPTIONS.contains(options)) {
            if (!options.startsWith(LABEL)) { // A strict pod has the flag in two variables on purpose.
                System.err.println("dunlin: warning: the agent is given twice with the same options, and starts once");
            }
        } else {
            exit(
                    BAD_INPUT,
                    "the agent is given twice with different options: keep one -javaagent flag"
                            + " (also check JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS)");
        }
    }

    /** Runs {@code status} or {@code explain}. */
    public static void main(String[] arguments) {
        requireSupportedJava();
        try {
            System.exit((Integer) Class.forName("io.dunlin.agent.AgentClassLoader")
                    .getMethod("run", List.class)
                    .invoke(null, Arrays.asList(arguments)));
        } catch (InvocationTargetException e) {
            exit(FAILED, "the command has failed: " + e.getCause());
        } catch (ReflectiveOperationException | LinkageError e) {
            exit(FAILED, "the agent's jar is damaged: " + e);
        }
    }

    /** A label adds the agent to JVMs that nobody has checked, which must keep working. */
    private static void stepAside(String reason) {
        System.err.println("dunlin: warning: the agent steps aside, so this JVM's traffic is not encrypted: " + reason);
    }

    /** The JVM's own agent may serve outsiders, which a strict pod must never do. */
    private static void giveWay(boolean isPermissive) {
        if (isPermissive) {
            System.err.println("dunlin: warning: the agent of the label dunlin/encryption steps aside, because this JVM"
                    + " has its own, which does not encrypt the traffic with labeled pods");
        } else {
            exit(
                    BAD_INPUT,
                    "this pod is strict, but the agent cannot protect it, because the JVM has a Dunlin agent of its own:"
                            + " remove that -javaagent flag, or set the label dunlin/encryption to permissive");
        }
    }

    /** Returns whether another flag, earlier or later, names any copy of this agent in its ordinary mode. */
    private static boolean hasOwnAgent(Instrumentation instrumentation) {
        String[] arguments;
        try {
            arguments = (String[]) Class.forName("io.dunlin.agent.AgentClassLoader")
                    .getMethod("jvmArguments", Instrumentation.class)
                    .invoke(null, instrumentation);
        } catch (ReflectiveOperationException | LinkageError e) {
            return false; // The launch reports a damaged jar or an unsupported JDK, and a second agent is refused.
        }
        for (String argument : arguments) {
            if (argument.startsWith(AGENT_FLAG)) {
                String[] parts = argument.substring(AGENT_FLAG.length()).split("=", 2);
                if (!(parts.length == 2 && parts[1].startsWith(LABEL)) && isAgentJar(parts[0])) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Only an unsupported Java has a security manager, which would refuse almost every call of this class. */
    @SuppressWarnings("removal")
    private static boolean hasSecurityManager() {
        return System.getSecurityManager() != null;
    }

    private static String whyUnsupported() {
        String version = System.getProperty("java.specification.version", "unknown");
        return isSupported(version)
                ? ""
                : "the agent needs Java " + OLDEST_JAVA + " or later, but this is Java " + version
                        + (hasSecurityManager() ? "" : " (" + System.getProperty("java.home") + ")")
                        + ": upgrade it (upgrade step \"Upgrade to Java 25\")";
    }

    private static void requireSupportedJava() {
        String reason = whyUnsupported();
        if (!reason.isEmpty()) {
            exit(BAD_INPUT, reason);
        }
    }

    private static void launch(String options, Instrumentation instrumentation, boolean isFromExec) {
        try {
            Class.forName("io.dunlin.agent.AgentClassLoader")
                    .getMethod("launch", String.class, Instrumentation.class, boolean.class)
                    .invoke(null, options, instrumentation, isFromExec);
        } catch (InvocationTargetException e) {
            exit(FAILED, "the agent cannot start: " + e.getCause());
        } catch (ReflectiveOperationException | LinkageError e) {
            exit(FAILED, "the agent's jar is damaged: " + e);
        }
    }

    /** A container or a shell that sets the agent for every JVM also passes it to tools, which need no node. */
    private static boolean isInherited() {
        return (System.getenv("JAVA_TOOL_OPTIONS") + System.getenv("JDK_JAVA_OPTIONS") + System.getenv("_JAVA_OPTIONS"))
                .contains(AGENT_FLAG);
    }

    /** Returns whether the slower checks must decide, so that a tool such as {@code status} prints no warning. */
    private static boolean mayBeTool() {
        String command = System.getProperty("sun.java.command", "");
        return command.isEmpty() || command.contains("dunlin-agent") || System.getProperty("jdk.module.main") != null;
    }

    private static boolean isTool() {
        String main = System.getProperty("sun.java.command", "").split(" ", 2)[0];
        if (main.isEmpty()) {
            // This is "java -version", unless a native program has created the JVM.
            return "SUN_STANDARD".equals(System.getProperty("sun.java.launcher"));
        }
        String module = System.getProperty("jdk.module.main", "");
        return module.startsWith("jdk.") || module.startsWith("java.")
                ? !main.matches(JDK_PROGRAMS)
                : main.matches(TOOLS);
    }

    /** Returns whether {@code java -jar} runs this jar, or a copy of it under any name. */
    private static boolean isOwnCommand() {
        String path = System.getProperty("java.class.path", "");
        return System.getProperty("sun.java.command", "").startsWith(path)
                && new File(path).isFile()
                && isAgentJar(path);
    }

    private static boolean isAgentJar(String path) {
        try (JarFile jar = new JarFile(path, false)) {
            Manifest manifest = jar.getManifest();
            return manifest != null
                    && Premain.class
                            .getName()
                            .equals(manifest.getMainAttributes().getValue("Premain-Class"));
        } catch (IOException e) {
            return false; // The launcher reports a jar that it cannot read.
        }
    }

    private static boolean isSupported(String version) {
        try {
            return Integer.parseInt(version) >= OLDEST_JAVA;
        } catch (NumberFormatException e) {
            return false; // Java 8 reports its version as "1.8".
        }
    }

    private static void exit(int status, String message) {
        System.err.println("dunlin: error: " + message);
        System.exit(status);
    }
}
