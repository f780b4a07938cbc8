package io.dunlin.node;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NameServer;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A lab with a host whose workloads have egress, and an external host that runs nginx and dnsmasq:
 * <pre>
 *   w1, with a gateway    w2, without    w3, with one that yields    c1, on an internal network
 *        └──────┬─────────────┴───────────────────┘                      │
 *   h1: node, 192.168.39.1, 203.0.113.1 ─────────────────────────────────┘
 *        │ switch, MTU 1500
 *   out: nginx, dnsmasq, 203.0.113.10
 * </pre>
 *
 * <p>w1 and w3 already have an IPv4 default route over another device. The external IPv6 subnet is 2001:db8:113::/64.
 */
final class GatewayLab implements AutoCloseable {
    static final String OUTSIDE = "203.0.113.10";
    static final String OUTSIDE_IPV6 = "2001:db8:113::10";

    /** The name of a TXT record that does not fit in one packet. */
    static final String LARGE_RECORD = "large.test";

    private static final int STRINGS = 12;
    private static final int STRING_BYTES = 200;

    private final NamespaceLab lab;
    private final GatewayNodeProcess node;
    private final Process nginx;

    /** Builds the lab and waits until w1 can reach nginx. */
    GatewayLab(Path directory) {
        lab = new NamespaceLab(1500);
        try {
            lab.host("h1", "192.168.39.1/24", "203.0.113.1/24", "2001:db8:113::1/64")
                    .host("out", OUTSIDE + "/24", OUTSIDE_IPV6 + "/64")
                    .namespace("w1")
                    .namespace("w2")
                    .namespace("w3")
                    .namespace("c1");
            routeElsewhere("w1");
            routeElsewhere("w3");
            nginx = Nginx.start(lab, directory, "out");
            startNameServer();
            node = GatewayNodeProcess.start(lab, "h1", "192.168.39.1", OUTSIDE);
            Await.await(() ->
                    curl("w1", "http://" + OUTSIDE + ":" + Nginx.HTTP + "/").status() == 0);
        } catch (RuntimeException | Error e) {
            lab.close(); // also stops the processes started in it
            throw e;
        }
    }

    private void routeElsewhere(String workload) {
        lab.ip(workload, "link", "add", "other0", "type", "veth", "peer", "name", "other1");
        lab.ip(workload, "address", "add", "192.0.2.2/24", "dev", "other0");
        lab.ip(workload, "link", "set", "other1", "up");
        lab.ip(workload, "link", "set", "other0", "up");
        lab.ip(workload, "route", "add", "default", "via", "192.0.2.1");
    }

    private void startNameServer() {
        String strings = IntStream.range(0, STRINGS)
                .mapToObj(i -> String.valueOf((char) ('a' + i)).repeat(STRING_BYTES))
                .collect(Collectors.joining(","));
        lab.start(
                "out",
                NameServer.command(
                        "--bind-interfaces",
                        "--edns-packet-max=4096",
                        "--listen-address=" + OUTSIDE + "," + OUTSIDE_IPV6,
                        "--host-record=files.test," + OUTSIDE + "," + OUTSIDE_IPV6,
                        "--txt-record=" + LARGE_RECORD + "," + strings));
    }

    NamespaceLab lab() {
        return lab;
    }

    GatewayNodeProcess node() {
        return node;
    }

    /** Returns the external nginx process, so that a test can kill it. */
    Process nginx() {
        return nginx;
    }

    Program.Result curl(String workload, String... arguments) {
        return run(workload, List.of("curl", "-sS", "--max-time", "100"), arguments);
    }

    /** Runs dig in w1 and returns its output. */
    String dig(String... arguments) {
        return run("w1", List.of("dig", "+tries=1", "+time=5"), arguments).output();
    }

    private Program.Result run(String workload, List<String> program, String... arguments) {
        var command = new ArrayList<>(program);
        command.addAll(Arrays.asList(arguments));
        return lab.run(workload, Duration.ofMinutes(2), command.toArray(String[]::new));
    }

    @Override
    public void close() {
        try {
            node.close();
        } finally {
            lab.close();
        }
    }
}
