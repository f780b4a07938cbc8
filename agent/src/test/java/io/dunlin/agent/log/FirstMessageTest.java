package io.dunlin.agent.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A class initializer that runs while the heap is full fails for good, and every later message would throw. */
class FirstMessageTest {
    private static final String MARK = "the first message follows";

    /** Logs as a node does that has been quiet since its start. */
    public static final class QuietNode {
        private QuietNode() {}

        public static void main(String[] arguments) {
            Console.setLevel(Console.Level.WARN);
            PrintableLog log = PrintableLog.of(QuietNode.class);
            System.out.println(MARK);
            log.warn("unexpected failure on thread {}", "gossip", new OutOfMemoryError());
        }
    }

    @Test
    void runsNoClassInitializerOfDunlinOrSlf4j() {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xlog:class+init",
                "-Dslf4j.provider=" + ConsoleProvider.class.getName(),
                "-cp",
                System.getProperty("java.class.path"),
                QuietNode.class.getName());

        String output = Program.run(Duration.ofMinutes(1), command).orFail().output();

        assertThat(output.substring(output.indexOf(MARK)).lines())
                .filteredOn(line -> line.matches(".*Initializing '(io/dunlin|org/slf4j)/.*"))
                .isNotEmpty()
                .allMatch(line -> line.contains("(no method)"));
    }
}
