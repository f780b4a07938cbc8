package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the parser, the file that {@code run --help} prints and the reference page have the same keys. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class NodeYamlReferenceTest {
    private static final String UNKNOWN = "nobody-knows-this-key";
    private static final Path PAGE = Path.of("..", "docs", "reference", "node-yaml.md");

    @TempDir
    Path directory;

    private String reference;

    @BeforeEach
    void makeTheKeyFilesItNames() throws IOException {
        reference = NodeFile.reference();
        String key = "ab".repeat(20);
        for (var file : Map.of("keys", "AAECAwQFBgcICQoLDA0ODw==", "out.key", key, "in.key", key)
                .entrySet()) {
            Path path = Files.writeString(directory.resolve(file.getKey()), file.getValue());
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            assertThat(reference).contains("/etc/dunlin/" + file.getKey());
            reference = reference.replace("/etc/dunlin/" + file.getKey(), path.toString());
        }
    }

    @Test
    void theParserAcceptsTheWholeReference() {
        var plan = NodeFile.parse("node.yaml", reference);

        assertThat(plan.node().name()).isEqualTo("host1");
        assertThat(plan.networks().getFirst().endpoints()).hasSize(2);
        plan.associations().wipe();
    }

    @Test
    void everyAcceptedKeyIsDocumented() throws IOException {
        JsonNode document = new YAMLMapper().readTree(reference);
        var written = new TreeMap<String, Set<String>>();
        var known = new TreeMap<String, Set<String>>();
        compare(document, document, "", written, known);

        assertThat(written).containsKeys("", "dataPath.", "associations.out.", "networks.endpoints.");
        assertThat(written).isEqualTo(known);
    }

    @Test
    void thePageListsExactlyTheAcceptedKeys() throws IOException {
        JsonNode document = new YAMLMapper().readTree(reference);
        var known = new TreeMap<String, Set<String>>();
        compare(document, document, "", new TreeMap<>(), known);
        var accepted = new ArrayList<String>();
        known.forEach((path, keys) -> keys.forEach(key -> accepted.add(path + key)));

        assertThat(keysOfThePage()).as("the keys in %s", PAGE).containsExactlyInAnyOrderElementsOf(accepted);
    }

    /** Returns the keys in the first column of the page's tables. The heading above a table is the path of its keys. */
    private static List<String> keysOfThePage() throws IOException {
        var keys = new ArrayList<String>();
        String path = "";
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith("##")) {
                path = line.equals("## Top level") ? "" : line.replaceFirst("#+ ", "") + ".";
            } else if (line.startsWith("| `")) {
                for (String key : line.substring(2, line.indexOf(" | ")).split(", ", -1)) {
                    keys.add(path + key.replace("`", ""));
                }
            }
        }
        return keys;
    }

    /** Collects the documented keys and the accepted keys of each mapping, by its path without list indexes. */
    private static void compare(
            JsonNode document,
            JsonNode part,
            String path,
            Map<String, Set<String>> written,
            Map<String, Set<String>> known) {
        if (path.endsWith(".labels.")) {
            return; // Users choose the keys of labels.
        }
        if (part instanceof ObjectNode mapping) {
            List<String> keys = mapping.propertyStream().map(Map.Entry::getKey).toList();
            written.computeIfAbsent(path, _ -> new TreeSet<>()).addAll(keys);
            mapping.put(UNKNOWN, 1);
            known.computeIfAbsent(path, _ -> new TreeSet<>()).addAll(allowed(document));
            mapping.remove(UNKNOWN);
            keys.forEach(key -> compare(document, mapping.path(key), path + key + ".", written, known));
        } else {
            part.forEach(item -> compare(document, item, path, written, known));
        }
    }

    /**
     * Returns the keys that the parser's error lists as valid in place of the unknown key. The document is passed as
     * JSON, which is valid YAML.
     */
    private static List<String> allowed(JsonNode document) {
        var refusal = catchThrowableOfType(BadInput.class, () -> NodeFile.parse("node.yaml", document.toString()));
        assertThat(refusal).hasMessageContaining(UNKNOWN);
        String message = String.valueOf(refusal.getMessage());
        return List.of(message.substring(message.indexOf("allowed here: ") + "allowed here: ".length())
                .split(", "));
    }
}
