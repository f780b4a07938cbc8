package io.dunlin.compatibility.cluster;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Javac;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a released node and a current node form one cluster, and that the released node can be upgraded while the
 * other keeps running. Both run the same program, compiled against the release, on loopback with in-memory endpoints.
 */
@Timeout(180)
@Tag("slow")
class MixedClusterTest {
    private static final String PROGRAM = "io/dunlin/compatibility/cluster/ClusterNode.java";

    @TempDir
    Path directory;

    private int number;

    /** Returns a class path of the program's classes, the given modules, and the current third-party jars. */
    private static List<Path> classPath(Path program, Collection<Path> modules) {
        var all = new ArrayList<Path>(List.of(program));
        all.addAll(modules);
        all.addAll(ClassPath.libraries());
        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void shareANetworkAndRotateTheirKeys(BuiltRelease release) throws IOException, InterruptedException {
        Path program = Files.createDirectory(directory.resolve("program"));
        Javac.compile(
                Map.of(PROGRAM, Files.readString(Path.of("src/test/java", PROGRAM))),
                classPath(program, release.jars()),
                program);
        Files.copy(release.archive().state().resolve("gossip.key"), directory.resolve("gossip.key"));
        List<Path> released = classPath(program, release.jars());
        List<Path> current = classPath(program, ClassPath.modules());
        try (var old = RunningNode.start(released, 1, 0, directory);
                var second = RunningNode.start(current, 2, 1, directory)) {
            assertThat(second.ask("network")).isEqualTo(old.ask("network"));
            assertOneCluster(old, second);
            rotateKeys(old, old, second);
            rotateKeys(second, old, second);

            addANodeOnFreePorts(current, old);

            // Upgrade: the current library starts from the state that the released one stored before it was killed.
            String address = old.ask("address");
            long epoch = old.epoch();
            old.kill();
            try (var first = RunningNode.start(current, 1, 2, directory)) {
                assertThat(first.ask("address")).isEqualTo(address);
                assertThat(first.ask("network")).isEqualTo(second.ask("network"));
                assertThat(first.epoch()).isEqualTo(epoch);
                assertOneCluster(first, second);
            }
        }
    }

    /** Starts a current node on the released node's address, where the default ports are taken, and stops it again. */
    private void addANodeOnFreePorts(List<Path> current, RunningNode old) throws IOException, InterruptedException {
        try (var third = RunningNode.start(current, "beside", 1, 1, directory)) {
            for (RunningNode node : List.of(old, third)) {
                await(() -> node.ask("backends").equals("beside.web HEALTHY, host1.web HEALTHY, host2.web HEALTHY"));
                await(() -> node.hasRotatedTo(1, 2));
            }
            exchange(old, third);
            third.leave();
            await(() -> old.hasRotatedTo(1, 1));
        }
    }

    private void assertOneCluster(RunningNode first, RunningNode second) {
        String both = "host1.web HEALTHY, host2.web HEALTHY";
        await(
                () -> first.ask("backends") + "; " + second.ask("backends"),
                () -> first.ask("backends").equals(both)
                        && second.ask("backends").equals(both));
        await(
                () -> first.ask("keys") + "; " + second.ask("keys"),
                () -> first.hasRotatedTo(1, 1) && second.hasRotatedTo(1, 1));
        exchange(first, second);
    }

    /** Rotates the keys, and checks that packets pass in both directions throughout. */
    private void rotateKeys(RunningNode initiator, RunningNode first, RunningNode second) {
        long next = initiator.epoch() + 1;
        initiator.ask("rotate");
        do {
            exchange(first, second);
        } while (!first.hasRotatedTo(next, 1) || !second.hasRotatedTo(next, 1));
        exchange(first, second);
    }

    private void exchange(RunningNode first, RunningNode second) {
        for (var delivery : List.of(first.send(second, number), second.send(first, number))) {
            assertThat(delivery.received())
                    .as(
                            "packet %d; dropped by the first: %s, by the second: %s",
                            number, first.ask("drops"), second.ask("drops"))
                    .isEqualTo(delivery.sent());
        }
        number++;
    }
}
