package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static io.dunlin.cluster.state.ExtendedSwarm.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.cluster.state.TaskDetails.Health;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the encodings of format level 7, and the migration to it. */
class ExtendedLevelTest {
    private static final TaskDetails DETAILS = new TaskDetails(2, Health.UNHEALTHY, OptionalInt.of(137));

    private static final List<Command> OPTIONAL = List.of(
            new ReportCapacity(
                    "w1",
                    new NodeCapacity(
                            List.of("program"),
                            Resources.NONE,
                            new NodeDescription("h1", "linux", "x86_64", new TreeMap<>(Map.of("disk", "ssd"))))),
            new ReportTasks("w1", List.of(new TaskReport("t", TaskPhase.FAILED, "", DETAILS))),
            new PlanTasks(
                    1,
                    List.of(TaskEntry.of("u", "s", 1, "w1", "{}").attempts(4)),
                    List.of(),
                    new TreeMap<>(Map.of("t", "lost")),
                    List.of(new UpdateService("none", List.of(), new TreeMap<>(), "version", true))));

    private static ExtendedSwarm withTask(int level) {
        var swarm = new ExtendedSwarm(level);
        swarm.commit(createService("s", "web", "a", run()));
        swarm.start("t", "s", 1, "w1");
        return swarm;
    }

    @Test
    void aSpecificationWithoutAdditionsIsEncodedAsBefore() {
        assertThat(new EncodedTaskSpec(List.of(), "{}").text()).isEqualTo("{}");
        assertThat(new EncodedTaskSpec(List.of("a", "b"), "{}").text()).isEqualTo("secrets a b\n{}");
        assertThat(new EncodedTaskSpec(List.of("config:a"), "{}").text()).isEqualTo("secrets config:a\nv7 \n{}");
        var spec = new EncodedTaskSpec(
                List.of(),
                List.of(
                        new EncodedTaskSpec.Network("a", List.of("x,y z\n%")),
                        new EncodedTaskSpec.Network("b", List.of())),
                0,
                "{}");
        assertThat(spec.text()).isEqualTo("v7 a,x%2Cy+z%0A%25 b\n{}");
        assertThat(EncodedTaskSpec.of(spec.text())).isEqualTo(spec);
    }

    @Test
    void anExtendedReportMatchesTheGoldenBytes() {
        assertThat(HexFormat.of().formatHex(new Request("", 0, 0, 0, OPTIONAL.get(1)).toBytes()))
                .isEqualTo("00".repeat(28) + "00000020" + "00000018" + "000000027731" + "00000001" + "0000000174" + "03"
                        + "00000000" + "00000002" + "03" + "01" + "00000089" + "00000000" + "00000000");
        assertThat(List.of(List.of(Health.values()), List.of(TaskResult.values())))
                .hasToString("[[NONE, STARTING, HEALTHY, UNHEALTHY], [NONE, SHUTDOWN, COMPLETE, FAILED, LOST]]");
    }

    @Test
    void optionalAdditionsAreDroppedBelowTheLevel() {
        ExtendedSwarm swarm = withTask(ClusterState.NODE_KEYS_LEVEL);
        for (Command command : OPTIONAL) {
            assertThat(command.hasExtensions()).isTrue();
            swarm.commit(command);
        }
        assertThat(swarm.task("t").isWanted())
                .as("a retired task is shut down instead")
                .isFalse();
        swarm.end("t");
        assertThat(swarm.state.history()).isEmpty();
        assertThat(swarm.state.description("w1")).isEqualTo(NodeDescription.NONE);
    }

    @Test
    void requiredAdditionsAreRejectedBelowTheLevel() {
        ExtendedSwarm swarm = withTask(ClusterState.NODE_KEYS_LEVEL);
        for (Command command : List.of(
                createService("x", "x", "a", run("net-a")),
                swarm.update("s", new EncodedTaskSpec(List.of(), List.of(), 7, "{}").text()),
                new UpdateService("s", List.of(), new TreeMap<>(Map.of("tasks.v7.mode", "job"))),
                new CreateSecret(new SecretEntry("", "config:x", "", 0)),
                new CreateSecret(new SecretEntry("", "registry:x", "", 0)),
                new CreateSecret(new SecretEntry("", "x", "", 0, new TreeMap<>(Map.of("a", "b")))))) {
            swarm.assertRejected(command, Reason.TOO_NEW, "needs format level 7");
        }
    }

    @Test
    void aSpecificationOfALaterLevelIsRejected() {
        ExtendedSwarm swarm = withTask(ClusterState.EXTENDED_LEVEL);
        String run = new EncodedTaskSpec(List.of(), List.of(), 8, "{}").text();
        assertThat(run).isEqualTo("v8 \n{}");
        swarm.assertRejected(swarm.update("s", run), Reason.TOO_NEW, "needs format level 8");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void everyEarlierLevelMigratesWithoutLoss(int level) {
        ExtendedSwarm swarm = level >= ClusterState.TASKS_LEVEL ? withTask(level) : new ExtendedSwarm(level);
        swarm.commit(new CreateService(ServiceEntry.of("manual", "a", "manual")));
        var services = List.copyOf(swarm.state.services());
        List<NodeView.Task> tasks = swarm.view("w1").tasks().orElse(List.of());
        swarm.commit(new RaiseLevel(ClusterState.EXTENDED_LEVEL));
        assertThat(swarm.state.services()).containsExactlyElementsOf(services);
        assertThat(swarm.view("w1").tasks().orElseThrow())
                .map(NodeView.Task::run)
                .isEqualTo(tasks.stream().map(NodeView.Task::run).toList());
        assertThat(swarm.state.tasks()).allMatch(task -> task.networks().equals(List.of("a")));
        assertThat(swarm.state.nodeKeys().isEnforced())
                .as("only a CA rotation binds nodes to their keys")
                .isFalse();
    }

    @Test
    void truncatedOrCorruptEncodingsAreMalformedOrHarmless() {
        ExtendedSwarm swarm = withTask(ClusterState.EXTENDED_LEVEL);
        for (Command command : OPTIONAL) {
            byte[] request = new Request(Swarm.MANAGER, 99, 99, 0, command).toBytes();
            for (int length = 0; length < request.length; length++) {
                byte[] cut = Arrays.copyOf(request, length);
                assertThatThrownBy(() -> Request.read(cut)).isInstanceOf(MalformedBytesException.class);
            }
            corrupted(request).forEach(new RequestFuzzTest()::answersAnyBytes);
            swarm.commit(command);
        }
        swarm.commit(swarm.update("s", run("net-b www", "net-c")));
        byte[] state = swarm.state.toBytes();
        for (int length = 0; length < state.length; length++) {
            byte[] cut = Arrays.copyOf(state, length);
            assertThatThrownBy(() -> ClusterState.read(cut)).isInstanceOf(MalformedBytesException.class);
        }
        corrupted(state).forEach(new ClusterStateFuzzTest()::readsAnyBytes);
        byte[] view = swarm.view("w1").toBytes();
        corrupted(view).forEach(new NodeViewFuzzTest()::readsAnyBytes);
        IntStream.range(0, view.length)
                .forEach(length -> new NodeViewFuzzTest().readsAnyBytes(Arrays.copyOf(view, length)));
        corrupted(run("net-b www", "net-c %").getBytes(StandardCharsets.UTF_8))
                .forEach(new EncodedTaskSpecFuzzTest()::readsAnyText);
    }

    /** Returns copies of the bytes, each with the lowest or the highest bit of one byte flipped. */
    private static List<byte[]> corrupted(byte[] bytes) {
        var all = new ArrayList<byte[]>();
        for (int i = 0; i < 2 * bytes.length; i++) {
            all.add(bytes.clone());
            all.getLast()[i / 2] ^= (byte) (i % 2 == 0 ? 0x01 : 0x80);
        }
        return all;
    }
}
