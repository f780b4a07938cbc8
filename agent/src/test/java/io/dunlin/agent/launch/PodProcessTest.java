package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodProcessTest {
    @ParameterizedTest
    @CsvSource({"bash, true", "busybox, true", "tini, false", "java, false"})
    void aScriptIsRecognizedByItsInterpreter(Path parent, boolean isShell, @TempDir Path proc) throws IOException {
        Files.writeString(Files.createDirectory(proc.resolve("self")).resolve("stat"), "9 (java) R 7 9");
        Files.createSymbolicLink(Files.createDirectory(proc.resolve("7")).resolve("exe"), proc.resolve(parent));

        assertThat(PodProcess.isChildOfShell(proc)).isEqualTo(isShell);
    }

    @Test
    void theSandboxesOfSearchEnginesAreRecognizedByTheirFlags() {
        assertThat(PodProcess.sandbox(new String[] {"--patch-module=java.base=lib/entitlement-bridge/a.jar"}))
                .isPresent();
        assertThat(PodProcess.sandbox(new String[] {"-javaagent:agent/opensearch-agent.jar"}))
                .isPresent();
        assertThat(PodProcess.sandbox(new String[] {"-Dname=opensearch-agent", "--patch-module=a=b.jar"}))
                .isEmpty();
    }

    @Test
    void aDiscardedAotCacheIsReported() {
        String[] arguments = {"-XX:AOTCache=app.aot"};

        assertThat(PodProcess.lostCache(arguments, "mixed mode")).isPresent();
        assertThat(PodProcess.lostCache(arguments, "mixed mode, sharing")).isEmpty();
        assertThat(PodProcess.lostCache(new String[0], "mixed mode")).isEmpty();
    }
}
