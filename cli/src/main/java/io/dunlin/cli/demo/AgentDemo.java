package io.dunlin.cli.demo;

import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs only the part of the demo that needs no root, no namespaces and no Linux: {@link AgentCheck}. */
final class AgentDemo {
    private final Demo.Options options;
    private final PrintWriter out;
    private final DemoReport report;
    private final Programs programs = new Programs();

    AgentDemo(Demo.Options options, PrintWriter out, Charset terminal) {
        this.options = options;
        this.out = out;
        this.report = new DemoReport(out, terminal);
    }

    /** Runs the demo, and returns whether its check passed. */
    boolean run() throws IOException {
        return run(options.agent().get());
    }

    /** Runs the demo like {@link #run()}, and reports the swarm as skipped for the given reasons. */
    boolean runInsteadOfSwarm(List<String> reasons) throws IOException {
        Path agent = options.agent().get();
        out.println("This machine cannot run the demo's swarm, so only the part with the Java agent runs.");
        report.add(new DemoReport.Result(
                "swarm", "all", "all", "overlay-node", DemoReport.Verdict.SKIPPED, String.join("; ", reasons)));
        return run(agent);
    }

    private boolean run(Path agent) throws IOException {
        long start = System.nanoTime();
        Path directory = Files.createTempDirectory("dlna");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(directory)));
        try {
            new AgentCheck(programs, agent, directory, UnaryOperator.identity(), report).run();
        } catch (IOException e) {
            if (programs.isClosed()) {
                return false; // A signal stopped the demo, and the JVM exits with that signal's status.
            }
            throw e;
        } finally {
            cleanUp(directory);
        }
        report.conclude(start, options);
        return report.held();
    }

    private synchronized void cleanUp(Path directory) {
        programs.close();
        if (!Files.exists(directory)) {
            return;
        }
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            out.println("cannot delete " + directory + ": " + OneLine.of(e));
        }
    }
}
