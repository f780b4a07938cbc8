package io.dunlin.runners.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class ProcessesTest {
    @Test
    void aLackOfDescriptorsIsNoExit() {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        String script = "ulimit -n 512 && exec \"$@\"";

        Program.Result result = Program.run(
                Duration.ofMinutes(1),
                List.of("sh", "-c", script, "sh", java, "-cp", classPath, Scenario.class.getName()));

        assertThat(result.orFail().output()).contains("the JDK says false, running true, exited false");
    }

    static final class Scenario {
        private Scenario() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Process exited = new ProcessBuilder("true").start();
            exited.waitFor();
            ProcessHandle running = ProcessHandle.current();
            var _ = Processes.mayBeAlive(exited.toHandle()); // Loading its classes needs descriptors.
            var files = new ArrayList<FileInputStream>();
            try {
                while (files.size() < 1000) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException expected) {
                boolean[] answers = {
                    running.isAlive(), Processes.mayBeAlive(running), Processes.mayBeAlive(exited.toHandle())
                };
                for (FileInputStream file : files) {
                    file.close();
                }
                System.out.println("the JDK says " + answers[0] + ", running " + answers[1] + ", exited " + answers[2]);
            }
        }
    }
}
