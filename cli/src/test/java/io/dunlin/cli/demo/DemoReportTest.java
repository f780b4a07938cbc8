package io.dunlin.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the demo's human-readable and JSON reports. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class DemoReportTest {
    @TempDir
    private Path directory;

    private final StringWriter seen = new StringWriter();
    private final DemoReport report = new DemoReport(new PrintWriter(seen, true), StandardCharsets.UTF_8);

    private static Result ping(String to, Verdict verdict) {
        return new Result("ping", "web.1", to, "ping", verdict, "1 ms");
    }

    @Test
    void groupsChecksInTheTextAndListsEachInJson() throws IOException {
        report.add(
                ping("web.2 web.3", Verdict.HELD), List.of(ping("web.2", Verdict.HELD), ping("web.3", Verdict.HELD)));
        report.table();
        assertThat(seen.toString().lines().filter(line -> line.contains("web.3")))
                .as("as it happens, and in the table")
                .hasSize(2)
                .allMatch(line -> line.contains("web.2 web.3"));
        Path file = directory.resolve("results.json");
        report.write(file, "1");
        var results = JsonMapper.builder().build().readTree(file.toFile()).path("results");
        assertThat(results.findValuesAsText("to")).containsExactly("web.2", "web.3");
    }

    @Test
    void oneFailureAmongSeveralIsAFailure() {
        report.add(
                ping("web.2 web.3", Verdict.FAILED),
                List.of(ping("web.2", Verdict.HELD), ping("web.3", Verdict.FAILED)));
        assertThat(report.held()).isFalse();
    }

    @Test
    void aSkippedCheckIsNeverSummedUpAsPassed() throws IOException {
        report.add(ping("web.2", Verdict.HELD));
        assertThat(report.verdict()).isEqualTo("All checks passed");

        report.add(ping("web.3", Verdict.SKIPPED));
        assertThat(report.verdict()).isEqualTo("No check failed, but 1 was SKIPPED (ping)");
        Path file = directory.resolve("results.json");
        report.write(file, "1");
        assertThat(Files.readString(file)).contains("\"skipped\" : 1");

        report.add(ping("web.4", Verdict.FAILED));
        assertThat(report.verdict()).startsWith("SOME CHECKS FAILED, and 1 was SKIPPED");
    }
}
