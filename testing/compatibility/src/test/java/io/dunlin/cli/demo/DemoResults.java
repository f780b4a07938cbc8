package io.dunlin.cli.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Writes a file in the format of {@code overlay-node demo --json FILE} without running the demo, which takes a minute.
 */
public final class DemoResults {
    private DemoResults() {}

    public static void write(Path file) throws IOException {
        var report = new DemoReport(new PrintWriter(new StringWriter()), StandardCharsets.UTF_8);
        report.add(new DemoReport.Result("ping", "web.1", "web.2", "ping", DemoReport.Verdict.HELD, "0.1 ms"));
        report.write(file, "1");
    }
}
