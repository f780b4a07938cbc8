package io.dunlin.compatibility.cluster;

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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a current node takes over from a released owner, which then returns with its old state file. */
@Timeout(240)
@Tag("slow")
class ReleasedOwnerTest {
    private static final String PROGRAM = "io/dunlin/compatibility/cluster/ClusterNode.java";

    @TempDir
    Path directory;

    private static List<Path> classPath(Path program, Collection<Path> modules) {
        var all = new ArrayList<Path>(List.of(program));
        all.addAll(modules);
        all.addAll(ClassPath.libraries());
        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void anOwnerThatRebootsAdoptsItsSuccessorAndKeepsItsAddress(BuiltRelease release)
            throws IOException, InterruptedException {
        Path program = Files.createDirectory(directory.resolve("program"));
        List<Path> released = classPath(program, release.jars());
        List<Path> current = classPath(program, ClassPath.modules());
        Javac.compile(Map.of(PROGRAM, Files.readString(Path.of("src/test/java", PROGRAM))), released, program);
        Files.copy(release.archive().state().resolve("gossip.key"), directory.resolve("gossip.key"));
        try (var owner = RunningNode.start(released, 1, 0, directory);
                var successor = RunningNode.start(current, 2, 1, directory)) {
            String address = owner.ask("address");
            String network = owner.ask("network");
            owner.kill();
            // Each start attaches endpoints, for which it needs an owner.
            try (var during = RunningNode.start(current, 3, 2, directory);
                    var rebooted = RunningNode.start(released, 1, 2, directory);
                    var after = RunningNode.start(released, 4, 1, directory)) {
                assertThat(rebooted.ask("address")).isEqualTo(address);
                assertThat(Stream.of(successor, during, rebooted, after).map(node -> node.ask("address")))
                        .doesNotHaveDuplicates();
                assertThat(Stream.of(successor, during, rebooted, after).map(node -> node.ask("network")))
                        .containsOnly(network);
            }
        }
    }
}
