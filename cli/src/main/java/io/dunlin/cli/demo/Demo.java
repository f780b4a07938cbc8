package io.dunlin.cli.demo;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs the demo: creates simulated hosts, forms a swarm from their nodes, sends traffic over the overlay network, and
 * cleans up.
 */
public final class Demo {
    /** The namespace in which the JVMs with the agent run. */
    private static final String AGENT_HOST = "laptop";

    private final Options options;
    private final OverlayNodeProgram program;
    private final PrintWriter out;
    private final DemoReport report;

    /**
     * The command-line options of the demo.
     *
     * @param json the file to write the results to
     * @param keep whether to keep running until a signal arrives
     * @param megabytes the size of the large transfer, in megabytes
     * @param agent returns the jar of the Java agent, or throws {@link BadInput} if it is missing
     */
    public record Options(Optional<Path> json, boolean keep, int megabytes, String version, Supplier<Path> agent) {}

    /**
     * Creates the demo.
     *
     * @param program runs the commands that the demo prints
     */
    public Demo(Options options, OverlayNodeProgram program, PrintWriter out, Charset terminal) {
        this.options = options;
        this.program = program;
        this.out = out;
        this.report = new DemoReport(out, terminal);
    }

    /**
     * Runs the demo.
     *
     * @return whether no check failed
     * @throws BadInput if this machine does not meet a requirement
     */
    public boolean run() throws IOException, InterruptedException {
        long start = System.nanoTime();
        int abandoned = Lab.removeAbandoned();
        if (abandoned > 0) {
            out.println("cleaned up after " + abandoned + " killed demo(s)");
        }
        var lab = Lab.open();
        var hook = new Thread(() -> closeInHook(lab));
        Runtime.getRuntime().addShutdownHook(hook);
        try (lab) {
            checkSpace(lab.files());
            var topology = new Topology(lab.namespaces());
            var nodes = setUpAndCheck(lab, topology);
            checkAgent(lab);
            report.conclude(start, options);
            if (options.keep()) {
                new ExampleCommands(lab, topology, nodes).print(out);
                new CountDownLatch(1).await(); // Block until a signal triggers the shutdown hook.
            }
        } catch (IOException e) {
            if (!lab.isStopped()) {
                throw e;
            }
            // The demo was stopped by a signal. The shutdown hook cleans up, and the JVM exits with the signal's exit
            // status.
            return false;
        }
        return report.held();
    }

    private void closeInHook(Lab lab) {
        try {
            if (!lab.isClosed()) {
                out.println("stopped: cleaning up");
                lab.stop();
            }
        } catch (IOException e) {
            out.println(OneLine.of(e));
        }
    }

    /** Sets up the hosts and the swarm, and runs all checks. */
    private HostNodes setUpAndCheck(Lab lab, Topology topology) throws IOException {
        out.println(new NetworkMap(topology).text());
        report.heading(
                "Creating hosts and links in namespaces " + lab.namespaces().named("*"));
        topology.build();
        report.step(
                "created the switch, hosts and workloads; " + topology.kernel().name() + " uses a Linux VXLAN device");
        var nodes = new HostNodes(lab, topology);
        nodes.start();
        report.step(topology.onNodes().size() + " nodes started as separate processes (overlay-node run); "
                + topology.workers().stream().map(Topology.Workload::host).collect(Collectors.joining(" and "))
                + " have a configuration file for network " + Topology.OPEN);

        var console = new Console(program, nodes, report);
        var swarm = new SwarmSetup(lab, topology, nodes, console);
        report.heading("Forming a swarm");
        long start = System.nanoTime();
        swarm.formSwarm();
        report.step("three managers and two workers ready after " + seconds(start) + " s");
        report.heading("Creating an encrypted network and a service");
        start = System.nanoTime();
        var endpoints = swarm.connect();
        report.step("every node has addresses and keys for all peers after " + seconds(start) + " s");

        var traffic = new Traffic(lab, topology, endpoints, options.megabytes(), report);
        traffic.run();
        nodes.checkAlive();
        traffic.balance(new LeaderCheck(topology, nodes, swarm, console, report), nodes);
        nodes.checkAlive();
        return nodes;
    }

    private void checkAgent(Lab lab) throws IOException {
        Path agent;
        try {
            agent = options.agent().get();
        } catch (BadInput e) {
            // The program's jar also works on its own.
            report.add(AgentCheck.result(DemoReport.Verdict.SKIPPED, OneLine.of(e)));
            return;
        }
        lab.namespaces().add(AGENT_HOST);
        new AgentCheck(
                        lab.programs(),
                        agent,
                        Files.createDirectory(lab.state().resolve(AGENT_HOST)),
                        command -> lab.namespaces().inside(AGENT_HOST, command),
                        report)
                .run();
    }

    private static long seconds(long since) {
        return Duration.ofNanos(System.nanoTime() - since).toSeconds();
    }

    private void checkSpace(Path directory) throws IOException {
        long needed = (options.megabytes() + Traffic.SMALL_MEGABYTES) * 1_000_000L;
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < needed) {
            throw new BadInput("the demo needs " + needed / 1_000_000 + " MB in " + directory.getParent()
                    + ", but only " + free / 1_000_000 + " MB are free: use a smaller --megabytes");
        }
    }
}
