package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Class loading dominates a node's startup time and memory, and a single static field can load hundreds of classes. */
@Tag("slow")
class StartClassesTest {

    @Test
    void anIdleNodeLoadsNoJsonMapperNoNettyAndNoTls(@TempDir Path directory) throws IOException {
        assertThat(classesAtTheStart(directory, """
                node: lean
                dataPath: {address: 127.0.213.1, mtu: 1500}
                networks:
                  - {name: backend, vni: 4096, subnets: [10.0.0.0/24]}
                """))
                .contains("io.dunlin.node.OverlayNode", "io.dunlin.engine.assembly.EngineSocket")
                .noneMatch(name -> name.startsWith("io.netty."))
                .doesNotContain("com.fasterxml.jackson.databind.cfg.BaseSettings", "sun.security.ssl.SSLContextImpl");
    }

    @Test
    void aNodeThatEncryptsLoadsOneEngine(@TempDir Path directory) throws IOException {
        Path key = Files.createFile(
                directory.resolve("out.key"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Path otherKey = Files.copy(key, directory.resolve("in.key"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(key, "01".repeat(20));
        Files.writeString(otherKey, "02".repeat(20));
        assertThat(classesAtTheStart(directory, """
                node: lean
                dataPath: {address: 127.0.213.1, mtu: 1500}
                networks:
                  - {name: backend, vni: 4096, subnets: [10.0.0.0/24], encrypted: true}
                associations:
                  - {peer: 127.0.213.2, out: {spi: 0x80000001, keyFile: %s}, in: {spi: 0x80000002, keyFile: %s}}
                """.formatted(key, otherKey)))
                .filteredOn(name -> name.matches("io\\.dunlin\\.ipsec\\.aead\\.\\w+\\$KeyedCipher"))
                .hasSize(1);
    }

    private static List<String> classesAtTheStart(Path directory, String yaml) throws IOException {
        Path config = Files.writeString(directory.resolve("node.yaml"), yaml);
        Path classes = directory.resolve("classes");
        var builder = new ProcessBuilder(OwnProgram.command(
                "run",
                "--config",
                config.toString(),
                "--state",
                directory.resolve("state").toString()));
        builder.environment().put("XDG_RUNTIME_DIR", directory.toString());
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Xlog:class+load:" + classes + ":none");
        Process node = builder.redirectErrorStream(true).start();
        try {
            assertThat(node.inputReader().lines().anyMatch(line -> line.contains("node lean is ready")))
                    .isTrue();
            return Files.readAllLines(classes).stream()
                    .map(line -> line.replaceFirst(" .*", ""))
                    .toList();
        } finally {
            node.destroy();
            node.onExit().join();
        }
    }
}
