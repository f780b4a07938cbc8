package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that cannot be dialed, and whose firewalls let out TCP to only one member:
 * <pre>
 * h1 leader   h2 manager ◀── port 2377 ── h4 worker, runs the service web
 *             h3 worker  ◀── any port ─── laptop: forward --join --token-file
 * </pre>
 */
@Tag("slow")
class OneConnectionNamespaceTest {
    private static final String SERVED = "served behind a firewall";

    @TempDir
    private Path directory;

    private final List<Machine> hosts = new ArrayList<>();
    private NamespaceLab lab;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("nft", "curl", "busybox", "env");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        for (int i = 1; i <= 4; i++) {
            hosts.add(new Machine(lab, directory, i));
        }
        lab.host("laptop", "192.168.39.5/24");
        lab.ip(
                "h4",
                "address",
                "add",
                "172.20.0.4/24",
                "dev",
                NamespaceLab.UNDERLAY); // The route selects the other one.
        allowOnly("h4", "ip daddr " + Machine.address(2) + " tcp dport 2377");
        allowOnly("laptop", "ip daddr " + Machine.address(3) + " meta l4proto tcp");
        hosts.forEach(OneConnectionNamespaceTest::start);
    }

    private static void start(Machine host) {
        host.start("--link-proxy", "none");
    }

    @AfterEach
    void tearDown() {
        if (hosts.size() == 4) {
            host(4).stop(); // Unlike a kill, this stops its task.
        }
        hosts.forEach(Machine::kill);
        if (lab != null) {
            lab.close();
        }
    }

    /** Packets are dropped at their destination, so that the host sees timeouts and no errors, as it does behind a router. */
    private void allowOnly(String host, String outbound) {
        String address = host.equals("h4") ? Machine.address(4) : Machine.address(5);
        for (int i = 1; i <= 3; i++) {
            lab.run("h" + i, "nft", """
                    table ip %s {
                      chain in { type filter hook input priority filter; ip saddr %s %s accept; ip saddr %2$s drop; }
                    }
                    """.formatted(host, address, outbound)).orFail();
        }
        lab.run(host, "nft", """
                table ip own {
                  chain in { type filter hook input priority filter; iifname %1$s meta l4proto udp drop;
                             iifname %1$s ct state new drop; }
                }
                """.formatted(NamespaceLab.UNDERLAY)).orFail();
    }

    private Machine host(int number) {
        return hosts.get(number - 1);
    }

    private String logs() {
        return hosts.stream().map(Machine::logTail).collect(Collectors.joining());
    }

    private String token(String role) throws IOException {
        return Files.writeString(directory.resolve(role), host(1).command("swarm", "join-token", "--quiet", role))
                .toString();
    }

    private boolean fetches(String host, int port) {
        return lab.run(
                        host,
                        "curl",
                        "--silent",
                        "--noproxy",
                        "*",
                        "--max-time",
                        "3",
                        "http://127.0.0.1:" + port + "/page")
                .output()
                .equals(SERVED);
    }

    private static String[] forward(String... options) {
        var command = new ArrayList<>(List.of("env", "-u", "HTTPS_PROXY", "-u", "https_proxy"));
        command.addAll(OwnProgram.command("forward", "--join", Machine.address(3), "8080", "web:80"));
        command.addAll(List.of(options));
        return command.toArray(String[]::new);
    }

    /** Requests the page with {@code connect}, which resolves the name as soon as it has joined. */
    private String connect(String token, String target) {
        var command = new ArrayList<>(List.of("env", "-u", "HTTPS_PROXY", "-u", "https_proxy", "bash", "-c"));
        command.addAll(List.of("printf 'GET /page HTTP/1.0\\r\\n\\r\\n' | \"$@\"", "bash"));
        command.addAll(OwnProgram.command("connect", "--join", Machine.address(3), "--token-file", token, target));
        // A cold JVM joins, agrees on keys and leaves. Beside four nodes, that takes over ten seconds on two cores.
        return lab.run("laptop", Duration.ofMinutes(1), command.toArray(String[]::new))
                .toString();
    }

    @Test
    void oneConnectionIsEnoughForAWorkerAndForATemporaryNode() throws IOException {
        host(1).command("swarm", "init");
        String manager = token("manager");
        String worker = token("worker");
        assertThat(host(2).command("swarm", "join", "--token-file", manager, Machine.address(1)))
                .doesNotContain("outbound-only");
        assertThat(host(3).command("swarm", "join", "--token-file", worker, Machine.address(1)))
                .doesNotContain("outbound-only");

        assertThatThrownBy(() -> host(4).command("swarm", "join", "--token-file", manager, Machine.address(2)))
                .hasMessageContainingAll("cannot be a manager", "NAT");
        assertThat(host(4).command("swarm", "join", "--token-file", worker, Machine.address(2)))
                .contains("It is outbound-only");
        await(this::logs, () -> host(1).command("node", "ls").matches("(?s).*h4 +Ready +Active +- +outbound-only.*"));
        assertThatThrownBy(() -> host(1).command("node", "promote", "--force", "h4"))
                .hasMessageContaining("behind NAT");

        Files.writeString(directory.resolve("page"), SERVED);
        host(1).command("network", "create", "--attachable", "backend");
        host(1).command(
                        "service",
                        "create",
                        "--detach",
                        "--name",
                        "web",
                        "--network",
                        "backend",
                        "--publish",
                        "8000:80",
                        "--constraint",
                        "node.hostname==h4",
                        "--",
                        "busybox",
                        "sh",
                        "-c",
                        "echo started; exec busybox httpd -f -p 80 -h " + directory);
        await(this::logs, () -> fetches("h1", 8000));
        assertThat(host(1).command("service", "logs", "web"))
                .as("h4 cannot reach h1")
                .contains("started");

        assertThat(lab.run("laptop", forward()).toString()).contains("belongs to a swarm", "--token-file");
        assertThat(connect(worker, "web:80")).contains(SERVED);
        Process forward = lab.start("laptop", forward("--token-file", worker));
        await(this::logs, () -> fetches("laptop", 8080));
        assertThat(host(1).command("node", "ls")).contains("temporary, outbound-only");

        host(1).command("node", "promote", "h3");
        await(this::logs, () -> host(1).command("node", "ls").matches("(?s).*h3 +Ready +Active +Reachable.*"));
        host(4).stop();
        start(host(4));
        await(this::logs, () -> fetches("laptop", 8080));

        forward.destroyForcibly().onExit().join();
        host(1).kill();
        await(this::logs, () -> !host(2).command("node", "ls").contains("temporary"));
        await(this::logs, () -> fetches("h3", 8000));
    }
}
