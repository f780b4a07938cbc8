package io.dunlin.compatibility.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Accepted;
import io.dunlin.compatibility.Baseline;
import io.dunlin.compatibility.Release;
import io.dunlin.compatibility.UserDocs;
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
 * Checks that the commands, scripts, manifests and configuration files that follow the user docs of the newest release
 * still work.
 */
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class TypedTest {
    /** The directory in which node.yaml expects its key files. */
    private static final String KEYS = "/etc/dunlin/";

    private static final String SA_KEY = "00112233445566778899aabbccddeeff01020304";
    private static final String GOSSIP_KEY = "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA=";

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
        List<String> script = Files.readAllLines(Path.of("typed.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        Set<String> today = new TreeSet<>(CommandLines.current());
        today.addAll(NodeFileLines.current(nodeFile));
        today.addAll(AgentLines.current());
        today.addAll(ChartLines.current());
        today.addAll(PodLines.current());
        try (var node = ExampleNode.start(directory)) {
            today.addAll(ControlLines.current(node, script));
            today.addAll(PrintedLines.current(node, script, directory));
        }
        today.addAll(GossipLines.current(directory));
        if (Baseline.TYPED.isMissing()) {
            UserDocs docs = UserDocs.of(Release.newest());
            Baseline.TYPED.write(today.stream()
                    .filter(line -> TypedLists.isDocumented(line, docs))
                    .toList());
        }
        var lists = new TypedLists(Baseline.TYPED.lines(), script);
        assertThat(Accepted.read().without("typed", lists.changes(today)))
                .as("Scripts that follow the docs would break. See \"Backward compatibility\" in CONTRIBUTING.md")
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
