package io.dunlin.cli.demo;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Runs a three-second iperf3 throughput test. The check is skipped if iperf3 is not installed. */
record IperfCheck(Programs programs, Namespaces namespaces) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String CHECK = "throughput, one TCP stream";

    void run(Topology.Workload from, Topology.Endpoint server, Path errors, DemoReport report) throws IOException {
        var to = server.workload();
        if (!Tools.has("iperf3")) {
            report.add(new Result(
                    CHECK,
                    from.name(),
                    to.name(),
                    "iperf3",
                    Verdict.SKIPPED,
                    Tools.notFound("iperf3") + ": apt-get install iperf3"));
            return;
        }
        var serving = ServerProcess.start(
                programs,
                "iperf3 server on " + to.name(),
                namespaces.inside(to.namespace(), List.of("iperf3", "-s", "-1", "--forceflush")),
                "listening",
                errors);
        serving.awaitReady();
        var outcome = programs.run(
                TIMEOUT,
                namespaces.inside(from.namespace(), List.of("iperf3", "-c", server.address(), "-t", "3", "-J")));
        double bits = outcome.succeeded()
                ? JsonMapper.builder()
                        .build()
                        .readTree(outcome.output())
                        .at("/end/sum_received/bits_per_second")
                        .asDouble()
                : 0;
        report.add(new Result(
                CHECK,
                from.name(),
                to.name(),
                "iperf3",
                bits > 0 ? Verdict.HELD : Verdict.FAILED,
                bits > 0 ? String.format(Locale.ROOT, "%.2f Gbit/s", bits / 1e9) : outcome.lastLine()));
    }
}
