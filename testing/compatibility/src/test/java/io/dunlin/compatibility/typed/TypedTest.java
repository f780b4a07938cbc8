package io.dunlin.compatibility.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that commands, scripts, manifests and configuration files written for a release still work. The program must
 * support every line of {@code typed.txt}, and everything that it supports must be listed there.
 */
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class TypedTest {
    /** The directory in which node.yaml expects its key files. */
    private static final String KEYS = "/etc/dunlin/";

    private static final String SA_KEY = "00112233445566778899aabbccddeeff01020304";
    private static final String GOSSIP_KEY = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

    @TempDir
    Path directory;

    private String nodeFile = "";

    @BeforeEach
    void readNodeFile() throws IOException {
        for (String name : List.of("gossip.key", "in.key", "out.key")) {
            Path file = Files.createFile(
                    directory.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, name.equals("gossip.key") ? GOSSIP_KEY : SA_KEY);
        }
        nodeFile = Files.readString(Path.of("node.yaml")).replace(KEYS, directory + "/");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void theUserInterfaceMatchesTheLists() throws IOException, InterruptedException, ReflectiveOperationException {
        TypedLists lists = TypedLists.read();
        Set<String> today = new TreeSet<>(CommandLines.current());
        today.addAll(NodeFileLines.current(nodeFile));
        today.addAll(AgentLines.current());
        today.addAll(KustomizeLines.current());
        today.addAll(ChartLines.current());
        today.addAll(PodLines.current());
        try (var node = ExampleNode.start(directory)) {
            today.addAll(ControlLines.current(node, lists.all()));
            today.addAll(PrintedLines.current(node, lists.all(), directory));
        }
        today.addAll(GossipLines.current(directory));
        assertThat(Accepted.read().without("typed", lists.changes(today)))
                .as("The program's commands, options, keys and output fields differ from those in typed.txt")
                .isEmpty();
    }

    @Test
    void nodeYamlHasEveryKey() throws IOException {
        Set<String> keys = new TreeSet<>(NodeFileLines.current(nodeFile));
        keys.removeIf(line -> line.contains(": "));
        assertThat(NodeFileLines.in(nodeFile))
                .as("node.yaml must contain every key, so that nested keys are discovered")
                .containsExactlyElementsOf(keys);
    }
}
