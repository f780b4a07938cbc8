package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's start and its memory are mostly classes. One static field can bring hundreds of them in. */
class StartClassesTest {

    @Test
    void aNodeThatNobodyAsksLoadsNoJsonMapperAndNoTls(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("node.yaml"), """
                node: lean
                dataPath: {address: 127.0.213.1, mtu: 1500}
                networks:
                  - {name: backend, vni: 4096, subnets: [10.0.0.0/24]}
                """);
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
            assertThat(Files.readAllLines(classes).stream().map(line -> line.replaceFirst(" .*", "")))
                    .contains("io.dunlin.node.OverlayNode")
                    .doesNotContain(
                            "com.fasterxml.jackson.databind.cfg.BaseSettings", "sun.security.ssl.SSLContextImpl");
        } finally {
            node.destroy();
            node.onExit().join();
        }
    }
}
