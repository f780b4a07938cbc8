package io.dunlin.interop.lab;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a small JVM on a {@link Host}. It can be started more than once, for example after a kill.
 *
 * <p>It runs on {@link Jdk#TESTED} unless another JDK is given.
 */
public final class Jvm {
    /** The agent's jar. Tests run in the directory of their module. */
    public static final Path AGENT_JAR =
            Path.of("../../agent/target/dunlin-agent.jar").toAbsolutePath().normalize();

    private final Lab lab;
    private final Host host;
    private final List<Path> classPath;
    private final String main;
    private final List<String> arguments;
    private final List<String> options =
            new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx192m"));
    private final List<Path> libraries = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private @Nullable String agentOptions;
    private Jdk jdk = Jdk.TESTED;
    private String label;
    private boolean ordinaryUser;

    Jvm(Lab lab, Host host, List<Path> classPath, String main, List<String> arguments) {
        this.lab = lab;
        this.host = host;
        this.classPath = classPath;
        this.main = main;
        this.arguments = arguments;
        this.label = (main.substring(main.lastIndexOf('.') + 1) + " " + String.join(" ", arguments)).strip();
        this.ordinaryUser = host.isNamespace();
    }

    /**
     * Adds the agent, with options such as {@code name=web,network=backend}. A loopback host adds its {@code address},
     * so that the node stays off the machine's network. In a namespace the agent finds the address itself.
     */
    public Jvm agent(String options) {
        return agentVerbatim(
                host.isNamespace() ? options : options + (options.isEmpty() ? "" : ",") + "address=" + host.address());
    }

    /** Adds the agent with exactly these options. On a loopback host the test must set the address in another way. */
    public Jvm agentVerbatim(String options) {
        agentOptions = options;
        return this;
    }

    /** Adds JVM options. They follow the defaults, so that {@code -Xmx} overrides the default heap size. */
    public Jvm options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /** Appends to the class path. */
    public Jvm libraries(List<Path> more) {
        libraries.addAll(more);
        return this;
    }

    public Jvm on(Jdk other) {
        jdk = other;
        return this;
    }

    public Jvm environment(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /** Sets the name of the process in failure messages. */
    public Jvm label(String text) {
        label = text;
        return this;
    }

    /** Keeps the privileges of the test instead of switching to an ordinary user. */
    public Jvm asRoot() {
        ordinaryUser = false;
        return this;
    }

    /** Starts the JVM and returns at once. */
    public Child start() {
        var command = new ArrayList<String>();
        command.add(jdk.tool("java"));
        command.add("-Duser.home=" + host.directory());
        command.add("-Djava.io.tmpdir=" + host.directory());
        command.addAll(options);
        if (agentOptions != null) {
            if (!Files.exists(AGENT_JAR)) {
                throw new IllegalStateException(AGENT_JAR + " does not exist: run mvn -pl testing/interop -am verify");
            }
            command.add("-javaagent:" + readable(AGENT_JAR) + (agentOptions.isEmpty() ? "" : "=" + agentOptions));
        }
        command.add("-cp");
        command.add(Stream.concat(classPath.stream(), libraries.stream())
                .map(this::readable)
                .collect(joining(File.pathSeparator)));
        command.add(main);
        command.addAll(arguments);
        ProcessBuilder process = host.process(command, ordinaryUser);
        process.environment().putAll(environment);
        return lab.start(label + " on " + host.name() + " with JDK " + jdk.feature(), process);
    }

    /** Runs the JVM to its end and returns its output. The test fails unless the exit status is 0. */
    public String run() {
        return start().awaitSuccess();
    }

    private String readable(Path path) {
        return (ordinaryUser ? lab.readableCopy(path) : path.toAbsolutePath()).toString();
    }
}
