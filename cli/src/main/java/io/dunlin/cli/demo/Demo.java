package io.dunlin.cli.demo;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** The demo from its first line to its last: puts the hosts up, makes a swarm of their nodes, uses it, and takes it all down. */
public final class Demo {
    private final Options options;
    private final OverlayNodeProgram program;
    private final PrintWriter out;
    private final DemoReport report;

    /**
     * What the user asked for.
     *
     * @param json file for the results
     * @param keep stay up until a signal comes
     * @param megabytes how much the large transfer carries
     */
    public record Options(Optional<Path> json, boolean keep, int megabytes, String version) {}

    /** @param program what runs the commands that the demo shows */
    public Demo(Options options, OverlayNodeProgram program, PrintWriter out, Charset terminal) {
        this.options = options;
        this.program = program;
        this.out = out;
        this.report = new DemoReport(out, terminal);
    }

    /**
     * Runs the demo.
     *
     * @return whether everything held
     * @throws BadInput this machine lacks something
     */
    public boolean run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        int abandoned = Lab.removeAbandoned();
        if (abandoned > 0) {
            out.println("removed what " + abandoned + " killed demo(s) had left");
        }
        var lab = Lab.open();
        var hook = new Thread(() -> closeInHook(lab));
        Runtime.getRuntime().addShutdownHook(hook);
        try (lab) {
            checkSpace(lab.files());
            var topology = new Topology(lab.namespaces());
            var nodes = use(lab, topology);
            report.table();
            out.println();
            out.println((report.held() ? "All held" : "NOT ALL HELD") + ", "
                    + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s.");
            if (options.json().isPresent()) {
                report.write(options.json().get(), options.version());
            }
            if (options.keep()) {
                new LookAround(lab, topology, nodes).print(out);
                new CountDownLatch(1).await(); // until a signal comes, and the hook with it
            }
        } catch (IOException e) {
            if (!lab.isStopped()) {
                throw e;
            }
            return false; // a signal ended it; the hook cleans up, and the JVM ends with the signal's code
        }
        return report.held();
    }

    private void closeInHook(Lab lab) {
        try {
            if (!lab.isClosed()) {
                out.println("stopped: taking everything down");
                lab.stop();
            }
        } catch (IOException e) {
            out.println(OneLine.of(e));
        }
    }

    /** Puts everything up and uses it. */
    private HostNodes use(Lab lab, Topology topology) throws IOException {
        out.println(new NetworkMap(topology).text());
        report.heading(
                "Putting up hosts and wires, in namespaces " + lab.namespaces().named("*"));
        topology.build();
        report.step("switch, hosts, workloads; " + topology.kernel().name() + " behind Linux's own VXLAN device");
        var nodes = new HostNodes(lab, topology);
        nodes.start();
        report.step(topology.onNodes().size() + " nodes run, each a process of its own: overlay-node run; those of "
                + topology.workers().stream().map(Topology.Workload::host).collect(Collectors.joining(" and "))
                + " have a file, for the network " + Topology.OPEN);

        var console = new Console(program, nodes, report);
        var swarm = new SwarmSetup(lab, topology, nodes, console);
        report.heading("The nodes become a swarm");
        long began = System.nanoTime();
        swarm.gather();
        report.step("three managers and two workers, after " + seconds(began) + " s");
        report.heading("An encrypted network, and a service in it");
        began = System.nanoTime();
        var endpoints = swarm.connect();
        report.step("every node has addresses, and keys for all others, after " + seconds(began) + " s");

        var traffic = new Traffic(lab, topology, endpoints, options.megabytes(), report);
        traffic.run();
        nodes.checkAlive();
        traffic.balance(new LeaderCheck(topology, nodes, swarm, console, report), nodes);
        nodes.checkAlive();
        return nodes;
    }

    private static long seconds(long since) {
        return Duration.ofNanos(System.nanoTime() - since).toSeconds();
    }

    private void checkSpace(Path directory) throws IOException {
        long needed = (options.megabytes() + Traffic.SMALL_MEGABYTES) * 1_000_000L;
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < needed) {
            throw new BadInput("the demo needs " + needed / 1_000_000 + " MB in " + directory.getParent() + ", and "
                    + free / 1_000_000 + " MB are free: ask for less with --megabytes");
        }
    }
}
