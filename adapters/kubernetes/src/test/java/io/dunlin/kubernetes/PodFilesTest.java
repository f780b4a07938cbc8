package io.dunlin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.kubernetes.pairs.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodFilesTest {
    @Test
    void readsTheDownwardApi(@TempDir Path directory) throws IOException {
        var files = new PodFiles(directory);
        assertThatThrownBy(files::workload).hasMessageContaining("labels is missing");
        Files.writeString(directory.resolve("labels"), "app=\"old\"\napp.kubernetes.io/name=\"web\"\ncanary=\"\"");
        Files.writeString(directory.resolve("uid"), "u");
        Files.writeString(directory.resolve("name"), "web-0");
        Files.writeString(directory.resolve("namespace"), "shop");

        assertThat(files.workload())
                .isEqualTo(new Workload(
                        "u", "web-0", "web", Map.of("app", "old", "app.kubernetes.io/name", "web", "canary", "")));
        assertThat(files.namespaces()).containsExactly("shop");
        Files.writeString(directory.resolve("namespaces"), "bank shop\r\n");
        assertThat(files.namespaces()).containsExactly("shop", "bank");
    }
}
