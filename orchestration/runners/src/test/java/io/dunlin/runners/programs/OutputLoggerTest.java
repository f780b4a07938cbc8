package io.dunlin.runners.programs;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.runners.output.OutputFile;
import io.dunlin.runners.output.OutputLog;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.tasks.logs.TaskOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the logger limits a task's output on its own, without a running node. */
@EnabledOnOs(OS.LINUX)
class OutputLoggerTest {
    private static final int KIB = 1024;
    private static final OutputBudget BUDGET = new OutputBudget(512 * KIB, 32 * KIB, 256 * KIB);

    private final List<Process> loggers = new ArrayList<>();
    private boolean addsTimestamps;

    @TempDir
    Path tasks;

    @AfterEach
    void stopLoggers() {
        loggers.forEach(Process::destroyForcibly);
    }

    private TaskFiles task(String id) throws IOException {
        var files = new TaskFiles(tasks.resolve(id));
        files.create();
        return files;
    }

    private Process logger(TaskFiles files) throws IOException {
        loggers.add(HostCommand.builder(OutputLogger.command(files, BUDGET, addsTimestamps))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start());
        return loggers.getLast();
    }

    private static void print(Process logger, String text) throws IOException {
        logger.getOutputStream().write(text.getBytes(UTF_8));
        logger.getOutputStream().flush();
    }

    private static void finish(Process logger) throws Exception {
        logger.getOutputStream().close();
        assertThat(logger.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(logger.exitValue()).isZero();
    }

    private void run(TaskFiles files, String text) throws Exception {
        Process logger = logger(files);
        print(logger, text);
        finish(logger);
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
    }

    private static long size(TaskFiles files) throws IOException {
        return new OutputFile(files.output())
                .segments().values().stream()
                        .mapToLong(segment -> segment.toFile().length())
                        .sum();
    }

    private static TaskOutput read(TaskFiles files, String position, int lines) {
        try {
            var log = new OutputLog(new OutputFile(files.output()));
            return TaskOutput.read(
                    query -> log.page(query).orElse(new LogPage(List.of(), "", false)), position, lines, 16 * KIB);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aFloodOfOutputKeepsItsEndWithinTheShare() throws Exception {
        TaskFiles files = task("a");
        run(files, lines(0, 200_000));

        assertThat(size(files)).isBetween(BUDGET.maxShare() / 4, BUDGET.maxShare());
        assertThat(read(files, "", 2).text()).isEqualTo(lines(199_998, 200_000));
        assertThat(read(files, "0", 0).text()).as("a reader that fell behind").isNotEmpty();
    }

    @Test
    void aLineCanBeReadWhileTheProgramRuns() throws Exception {
        TaskFiles files = task("a");
        print(logger(files), "ready\n");
        await(() -> "the line is held back", () -> read(files, "", 1).text().equals("ready\n"));
    }

    @Test
    void aFollowerMissesNothingAcrossRotationsAndRestarts() throws Exception {
        TaskFiles files = task("a");
        var followed = new StringBuilder();
        String position = "0";
        for (int run = 0; run < 10; run++) {
            run(files, lines(run * 5000, (run + 1) * 5000));
            for (TaskOutput next = read(files, position, 0); !next.text().isEmpty(); next = read(files, position, 0)) {
                followed.append(next.text());
                position = next.position();
            }
        }
        assertThat(followed.toString().equals(lines(0, 50_000))).isTrue();
        assertThat(files.output()).as("the first segment").doesNotExist();
        assertThat(size(files)).isLessThanOrEqualTo(BUDGET.maxShare());
    }

    @Test
    void eachLineGetsTheTimeAtWhichItWasWritten() throws Exception {
        assumeTrue(OutputLogger.canAddTimestamps(), "this host lacks logger of util-linux, or stdbuf");
        addsTimestamps = true;
        TaskFiles files = task("a");
        Process logger = logger(files);
        var log = new OutputLog(new OutputFile(files.output()));
        for (String text : List.of("first", "", "  <3>a\0b é\r", "x".repeat(10_000))) {
            Instant before = Instant.now().truncatedTo(ChronoUnit.MICROS);
            print(logger, text + "\n");
            String expected = text.replace('\0', ' ') + "\n";
            await(() -> "the line is held back", () -> read(files, "", 1).text().equals(expected));
            Instant after = Instant.now();
            assertThat(log.page(LogQuery.ALL.tail(1)).orElseThrow().lines())
                    .singleElement()
                    .satisfies(line -> assertThat(line.time()).isBetween(before, after));
        }
        print(logger, lines(0, 20_000) + "last");
        finish(logger);
        assertThat(size(files)).isBetween(BUDGET.maxShare() / 4, BUDGET.maxShare());
        assertThat(read(files, "", 2).text()).isEqualTo("line 19999\nlast\n");
    }

    @Test
    void aRunningLoggerContinuesInASegmentThatTheNodeHasTrimmed() throws Exception {
        TaskFiles files = task("a");
        Process logger = logger(files);
        print(logger, lines(0, 5000));
        await(() -> "the lines are held back", () -> read(files, "", 1).text().equals("line 4999\n"));
        String position = read(files, "", 1).position();
        new OutputFile(files.output()).trim(8 * KIB);
        print(logger, lines(5000, 12_000));
        finish(logger);

        var followed = new StringBuilder();
        for (TaskOutput next = read(files, position, 0);
                !next.text().isEmpty();
                next = read(files, next.position(), 0)) {
            followed.append(next.text());
        }
        assertThat(followed.toString().equals(lines(5000, 12_000))).isTrue();
    }

    @Test
    void allTasksTogetherStayWithinTheTotal() throws Exception {
        var all = new ArrayList<TaskFiles>();
        for (int i = 0; i < 8; i++) {
            all.add(task("task%021d".formatted(i)));
            BUDGET.enforce(tasks);
            run(all.getLast(), lines(0, 36_000));
        }
        for (TaskFiles files : all) {
            assertThat(size(files)).isBetween(1L, BUDGET.total() / all.size());
        }
    }

    @Test
    void outputThatCannotBeWrittenIsDiscardedWithoutBlockingTheProgram() throws Exception {
        TaskFiles files = task("a");
        files.remove();
        run(files, lines(0, 50_000));
        assertThat(read(files, "", 1)).isEqualTo(new TaskOutput("", ""));
    }

    @Test
    void binaryOutputIsReadInPiecesThatStaySmallAsJson() throws Exception {
        TaskFiles files = task("a");
        Files.write(files.output(), new byte[64 * KIB]);
        for (String position : List.of("", "0")) {
            TaskOutput output = read(files, position, 10);
            assertThat(output.text()).isNotEmpty();
            assertThat(JsonMapper.builder().build().writeValueAsBytes(output.text()).length)
                    .isLessThanOrEqualTo(2 * 16 * KIB + 2);
        }
    }
}
