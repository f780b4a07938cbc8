package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Registers system shutdown hooks, in a JVM of its own. */
@Tag("slow")
@Timeout(120)
class JvmAccessTest {
    @Test
    void aSlotThatAnotherAgentHasTakenIsSkipped(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
            assertThat(Files.readAllLines(output)).contains("another agent", "this agent");
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Scenario {
        private Scenario() {}

        @SuppressWarnings("NullAway") // The package is already open, so no instrumentation is needed.
        public static void main(String[] arguments) {
            var access = new JvmAccess(null);
            access.runAfterShutdownHooks(() -> System.out.println("another agent"));
            access.runAfterShutdownHooks(() -> System.out.println("this agent"));
        }
    }
}
