package io.dunlin.compatibility.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs random commands on the current state machine and on that of a release, as the managers of a mixed swarm do. */
@Tag("slow")
class ReleasedStateMachineTest {
    private static final String PACKAGE = "io.dunlin.cluster.state.";
    private static final int RELEASED_LEVEL = ClusterState.SECRETS_LEVEL;
    private static final int COMMANDS = 1500;
    private static final List<String> NODES = List.of("m", "w0", "w1", "w2");

    private @Nullable URLClassLoader released;
    private final ClusterState state = ClusterState.empty();
    private long number;

    private void load(BuiltRelease release) throws IOException {
        var paths = new ArrayList<>(release.jars());
        paths.addAll(ClassPath.libraries());
        var urls = new ArrayList<URL>();
        for (Path path : paths) {
            urls.add(path.toUri().toURL());
        }
        released = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @AfterEach
    void close() throws IOException {
        if (released != null) {
            released.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"newest, 1", "newest, 2", "newest, 3"})
    void bothVersionsReachTheSameState(BuiltRelease release, long seed)
            throws IOException, ReflectiveOperationException {
        load(release);
        var random = new Random(seed);
        Object old = type("ClusterState").getMethod("empty").invoke(null);
        var apply = type("ClusterState").getMethod("apply", type("Request"));
        List<Command> setup = setup(RELEASED_LEVEL);
        for (int i = 0; i < COMMANDS; i++) {
            Command command = i < setup.size() ? setup.get(i) : command(random);
            Request request = request(command.atLevel(state.level()));
            Outcome outcome = state.apply(request);
            Object expected = apply.invoke(old, read("Request", request.toBytes()));
            assertThat(outcome instanceof Outcome.Done)
                    .as("%s: %s", command, expected)
                    .isEqualTo(expected.toString().startsWith("Done"));
            if (outcome
                    instanceof Outcome.Done) { // The state keeps the latest outcome, and rejections have been reworded.
                assertThat(state.toBytes()).as("state after %s", command).isEqualTo(bytes(old));
            }
        }
        assertThat(state.taskPlans()).isGreaterThan(COMMANDS / 10);
    }

    private static List<Command> setup(int level) {
        var commands = new ArrayList<Command>();
        commands.add(new Command.InitSwarm(
                "s", NodeEntry.of("m", "m", Role.MANAGER, level, 0), "root", IpamConfig.defaults(), 4789));
        NODES.stream()
                .skip(1)
                .forEach(id ->
                        commands.add(new Command.AddNode(NodeEntry.of(id, id, Role.WORKER, RELEASED_LEVEL, 0), "")));
        commands.add(new Command.RaiseLevel(level));
        return commands;
    }

    private Command command(Random random) {
        String node = NODES.get(random.nextInt(NODES.size()));
        String network = "n" + random.nextInt(3);
        String service = "s" + random.nextInt(4);
        String task = "t" + random.nextInt(12);
        String secret = "secret" + random.nextInt(3);
        String run = run(random);
        var settings = new TreeMap<>(Map.of(ServiceKeys.RUN, run, ServiceKeys.PREVIOUS_RUN, run(random)));
        List<PublishedPort> ports = List.of(
                        new PublishedPort(PublishedPort.Protocol.TCP, random.nextInt(3) * 8000, 80, false))
                .subList(0, random.nextInt(2));
        return switch (random.nextInt(20)) {
            case 0, 1 -> new Command.CreateNetwork(NetworkEntry.of(network, network));
            case 2 -> new Command.RemoveNetwork(network, true);
            case 3, 4, 5 ->
                new Command.CreateService(ServiceEntry.of(service, network, "web" + random.nextInt(3))
                        .publish(ports)
                        .settings(settings));
            case 6, 7 -> new Command.UpdateService(service, ports, settings);
            case 8 -> new Command.RemoveService(service);
            case 9 -> new Command.CreateSecret(new SecretEntry("id", secret, "sealed", 1));
            case 10 -> new Command.RemoveSecret(secret);
            case 11 -> new Command.Attach(network, node, "endpoint", List.of());
            case 12 ->
                random.nextInt(60) == 0
                        ? new Command.RemoveNode("w2", true)
                        : new Command.ReportCapacity(
                                node,
                                new NodeCapacity(
                                        List.of("program"),
                                        Resources.NONE,
                                        new NodeDescription(node, "linux", "x86_64", new TreeMap<>())));
            case 13, 14, 15 ->
                new Command.PlanTasks(
                        state.taskPlans(),
                        List.of(TaskEntry.of(task, service, 1, node, run).attempts(1)),
                        List.of("t" + random.nextInt(12)),
                        new TreeMap<>(Map.of("t" + random.nextInt(40), "lost")),
                        List.of());
            default ->
                new Command.ReportTasks(
                        node,
                        List.of(new TaskReport(
                                task,
                                List.of(TaskPhase.values()).get(random.nextInt(TaskPhase.values().length)),
                                "text" + random.nextInt(3),
                                new TaskDetails(random.nextInt(3), TaskDetails.Health.HEALTHY, OptionalInt.of(1)))));
        };
    }

    private static String run(Random random) {
        List<String> secrets = List.of("secret" + random.nextInt(3)).subList(0, random.nextInt(2));
        return new EncodedTaskSpec(secrets, List.of(), 0, "{}").text();
    }

    private Request request(Command command) {
        number++;
        return new Request("m", number, number, 1_800_000_000_000L + number * 10_000, command);
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return Objects.requireNonNull(released).loadClass(PACKAGE + name);
    }

    private Object read(String type, byte[] bytes) throws ReflectiveOperationException {
        return type(type).getMethod("read", byte[].class).invoke(null, (Object) bytes);
    }

    private static byte[] bytes(Object value) throws ReflectiveOperationException {
        return (byte[]) value.getClass().getMethod("toBytes").invoke(value);
    }
}
