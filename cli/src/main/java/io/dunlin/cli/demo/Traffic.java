package io.dunlin.cli.demo;

import io.dunlin.cli.demo.Topology.Endpoint;
import io.dunlin.cli.demo.Topology.Workload;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Runs the demo's traffic checks in sequence, using standard tools such as ping, curl and iperf3. */
final class Traffic {
    static final int SMALL_MEGABYTES = 20;

    /**
     * The duration of the rate-limited file transfer, in seconds. The leader is killed while this transfer is running.
     */
    private static final int SLOW_TRANSFER_SECONDS = 6;

    private final Lab lab;
    private final Topology topology;
    private final List<Endpoint> endpoints;
    private final int megabytes;
    private final DemoReport report;
    private final FetchCheck fetch;
    private final Endpoint files;
    private final Workload user;
    private final Path small;

    /**
     * Prepares the traffic checks.
     *
     * @param endpoints the workload endpoints in the encrypted network, one per node
     */
    Traffic(Lab lab, Topology topology, List<Endpoint> endpoints, int megabytes, DemoReport report) throws IOException {
        this.lab = lab;
        this.topology = topology;
        this.endpoints = endpoints;
        this.megabytes = megabytes;
        this.report = report;
        this.fetch = new FetchCheck(lab.programs(), lab.namespaces());
        this.files = endpoints.get(endpoints.size() - 2);
        this.user = endpoints.getLast().workload();
        this.small = random(lab.files().resolve("small.bin"), SMALL_MEGABYTES);
    }

    /** Runs the pings, the transfers, and the interoperability checks with Linux VXLAN. */
    void run() throws IOException {
        var ping = new PingCheck(lab.programs(), lab.namespaces());
        report.heading("Every workload pings every other one");
        report.hint(ping.hint());
        ping.run(endpoints, report);

        report.heading("Transferring data over the encrypted network");
        report.hint(fetch.hint());
        Path hello = Files.writeString(lab.files().resolve("hello.txt"), "Hello through the overlay\n");
        Path large = random(lab.files().resolve("large.bin"), megabytes);
        var plain = topology.kernel();
        serve(List.of(files.workload(), plain), FetchCheck.HTTP_PORT, _ -> lab.files());
        var web = topology.managers().getFirst();
        fetch.run("HTTP fetch, IPv4", web, files.workload(), files.address(), hello, report);
        fetch.run("HTTP fetch, IPv6", user, files.workload(), files.address6(), hello, report);
        fetch.run(megabytes + " MB, IPv4", user, files.workload(), files.address(), large, report);
        fetch.run(SMALL_MEGABYTES + " MB, IPv6", web, files.workload(), files.address6(), small, report);
        new IperfCheck(lab.programs(), lab.namespaces())
                .run(user, files, lab.state().resolve("iperf3.err"), report);

        report.heading("Exchanging traffic with a host that has only a Linux VXLAN device");
        var outside = Topology.inOpen(plain);
        var inside = topology.workers().stream().map(Topology::inOpen).toList();
        ping.run(outside, inside, report);
        for (var each : inside) {
            ping.run(each, List.of(outside), report);
        }
        fetch.run(
                SMALL_MEGABYTES + " MB out of a node",
                plain,
                files.workload(),
                Topology.inOpen(files.workload()).address(),
                small,
                report);
        fetch.run(SMALL_MEGABYTES + " MB into a node", user, plain, outside.address(), small, report);
        fetch.run(
                SMALL_MEGABYTES + " MB into a node, IPv6", files.workload(), plain, outside.address6(), small, report);
    }

    /** Checks that load balancing and a long-running file transfer continue when the Raft leader is killed. */
    void balance(LeaderCheck leader, HostNodes nodes) throws IOException {
        report.heading("Load balancing across three web servers while the leader is killed");
        var servers = topology.managers();
        for (var at : servers) {
            Path own = Files.createDirectory(lab.files().resolve(at.name()));
            Files.writeString(own.resolve("index.html"), at.name() + "\n");
        }
        serve(servers, ServiceCheck.HTTP_PORT, at -> lab.files().resolve(at.name()));
        var service = new ServiceCheck(lab.programs(), lab.namespaces(), user, nodes.control(user.host()));
        service.checkRoundRobin(servers, report);
        service.checkPublishedPort(topology.kernel(), topology.onNodes(), report);
        leader.run(
                service,
                () -> fetch.fetch(
                        SMALL_MEGABYTES + " MB during failover, throttled to " + SLOW_TRANSFER_SECONDS + " s",
                        user,
                        files.workload(),
                        files.address(),
                        small,
                        SMALL_MEGABYTES * 1_000_000 / SLOW_TRANSFER_SECONDS));
    }

    /** Starts web servers in parallel and waits until all are ready. */
    private void serve(List<Workload> workloads, int port, Function<Workload, Path> directory) throws IOException {
        var serving = new ArrayList<ServerProcess>();
        for (var at : workloads) {
            Path errors = lab.state().resolve(at.name() + "-" + port + ".err");
            serving.add(fetch.serve(at, port, directory.apply(at), errors));
        }
        for (var server : serving) {
            server.awaitReady();
        }
    }

    private static Path random(Path file, int megabytes) throws IOException {
        var random = new SplittableRandom();
        var block = new byte[1_000_000];
        try (var stream = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < megabytes; i++) {
                random.nextBytes(block);
                stream.write(block);
            }
        }
        return file;
    }
}
