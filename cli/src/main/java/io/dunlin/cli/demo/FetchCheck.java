package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Checks an HTTP download between two workloads by verifying the file's SHA-256 hash. */
final class FetchCheck {
    static final int HTTP_PORT = 8080;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern BYTES_AND_SECONDS = Pattern.compile("(?m)^(\\d+) ([\\d.]+)$");

    private final Programs programs;
    private final Namespaces namespaces;
    private final boolean curl = Tools.has("curl");

    FetchCheck(Programs programs, Namespaces namespaces) {
        this.programs = programs;
        this.namespaces = namespaces;
    }

    String hint() {
        return curl ? "" : Tools.notFound("curl") + "; using the JDK's HTTP client instead (apt-get install curl)";
    }

    /** Starts the JDK's web server in a workload's network namespace, serving the files in {@code directory}. */
    ServerProcess serve(Topology.Workload at, int port, Path directory, Path errors) throws IOException {
        var command = Jvm.withC1Only(Jvm.program(JdkServe.class, Integer.toString(port), directory.toString()));
        return ServerProcess.start(
                programs,
                "web server on " + at.name(),
                namespaces.inside(at.namespace(), command),
                JdkServe.READY,
                errors);
    }

    /**
     * Downloads a file without a rate limit and reports the result.
     *
     * @param address an IP address of the serving workload, {@code to}
     * @param file a file in the directory that the workload {@code to} serves over HTTP
     */
    void run(String check, Topology.Workload from, Topology.Workload to, String address, Path file, DemoReport report)
            throws IOException {
        report.add(fetch(check, from, to, address, file, 0));
    }

    /**
     * Downloads a file and returns the result.
     *
     * @param rateLimit the rate limit in bytes per second, or 0 for unlimited
     */
    Result fetch(String check, Topology.Workload from, Topology.Workload to, String address, Path file, int rateLimit)
            throws IOException {
        String host = address.contains(":") ? "[" + address + "]" : address;
        String url = "http://" + host + ":" + HTTP_PORT + "/" + file.getFileName();
        List<String> fetch = curl
                ? List.of(
                        "curl",
                        "-sSg",
                        "--noproxy",
                        "*",
                        "--max-time",
                        "80",
                        "--limit-rate",
                        Integer.toString(rateLimit),
                        "-w",
                        "%{stderr}%{size_download} %{time_total}\\n",
                        url)
                : Jvm.program(JdkFetch.class, url, "10", Integer.toString(rateLimit));
        var command = new java.util.ArrayList<>(List.of("sh", "-c", "\"$@\" | sha256sum", "sh"));
        command.addAll(fetch);
        String program = (curl ? "curl" : "JDK HTTP client") + ", jdk.httpserver";
        var outcome = programs.run(TIMEOUT, namespaces.inside(from.namespace(), command));
        String sent = hash(programs.runOrThrow(TIMEOUT, List.of("sha256sum", file.toString()))
                .output());
        String arrived = hash(outcome.output());
        boolean equal = sent.equals(arrived);
        var figures = BYTES_AND_SECONDS.matcher(outcome.errors());
        boolean measured = figures.find();
        String seen = equal
                ? (measured
                                ? amount(Long.parseLong(figures.group(1)), Double.parseDouble(figures.group(2))) + ", "
                                : "")
                        + "SHA-256 equal " + sent.substring(0, 8)
                : (measured ? "SHA-256 " + sent.substring(0, 8) + " sent, " + arrived + " received; " : "")
                        + outcome.lastLine();
        return new Result(check, from.name(), to.name(), program, equal ? Verdict.HELD : Verdict.FAILED, seen);
    }

    private static String amount(long bytes, double seconds) {
        return bytes < 1_000_000
                ? bytes + " B in " + Math.round(seconds * 1000) + " ms"
                : String.format(Locale.ROOT, "%.0f MB, %.0f MB/s", bytes / 1e6, bytes / 1e6 / Math.max(seconds, 1e-3));
    }

    private static String hash(String line) {
        return line.split("\\s", 2)[0];
    }
}
