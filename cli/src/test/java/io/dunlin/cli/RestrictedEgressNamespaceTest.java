package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.NamespaceLab.UNDERLAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that workers join a swarm and pass traffic from networks that reach neither the manager's port nor its gossip
 * address:
 * <pre>
 * h2 ── only TCP 443 ──┐
 *                      ├─ router ──┬── h1, the manager, with a TLS port and both IP versions
 * h3 ── only a proxy ──┘           └── h4, with only IPv6
 * </pre>
 */
@Tag("slow")
class RestrictedEgressNamespaceTest {
    private static final String ROUTER = "router";
    private static final String TLS_PORT = Machine.address(1) + ":443";
    private static final String PASSWORD = "proxy-password";

    @TempDir
    private Path directory;

    private final List<Machine> hosts = new ArrayList<>();
    private NamespaceLab lab;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("bash", "busybox", "curl", "nft", "tinyproxy");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        for (int number = 1; number <= 4; number++) {
            hosts.add(new Machine(lab, directory, number));
        }
        lab.ip("h1", "address", "add", "fd39::1/64", "dev", UNDERLAY, "nodad");
        lab.ip("h4", "-4", "address", "flush", "dev", UNDERLAY);
        lab.ip("h4", "address", "add", "fd39::4/64", "dev", UNDERLAY, "nodad");
        lab.host(ROUTER, "192.168.39.101/24");
        moveBehindRouter(2);
        moveBehindRouter(3);
        lab.ip("h2", "route", "add", "default", "via", "172.16.2.1");
        lab.run(ROUTER, "bash", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward").orFail();
        lab.run(ROUTER, "nft", """
                table ip router {
                  chain leaving { type nat hook postrouting priority srcnat; oifname u0 masquerade; }
                  chain through {
                    type filter hook forward priority filter; policy drop
                    ct state established accept
                    iifname to-h2 oifname u0 tcp dport 443 accept
                  }
                }
                """).orFail();
        Path config = Files.writeString(directory.resolve("tinyproxy.conf"), """
                Listen 172.16.3.1
                Port 3128
                BasicAuth user %s
                ConnectPort 443
                LogLevel Critical
                """.formatted(PASSWORD));
        lab.start(ROUTER, "tinyproxy", "-d", "-c", config.toString());
    }

    /** Puts host N into its own LAN, 172.16.N.0/24, without a default route. */
    private void moveBehindRouter(int number) {
        String host = "h" + number;
        String device = "to-" + host;
        String namespace = lab.path(host).toString();
        lab.ip(host, "link", "del", UNDERLAY);
        lab.ip(ROUTER, "link", "add", device, "type", "veth", "peer", "name", UNDERLAY, "netns", namespace);
        lab.ip(ROUTER, "address", "add", "172.16." + number + ".1/24", "dev", device);
        lab.ip(ROUTER, "link", "set", device, "up");
        lab.ip(host, "address", "add", "172.16." + number + ".2/24", "dev", UNDERLAY);
        lab.ip(host, "link", "set", UNDERLAY, "up");
    }

    @AfterEach
    void tearDown() {
        hosts.forEach(Machine::kill);
        if (lab != null) {
            lab.close();
        }
    }

    private Machine host(int number) {
        return hosts.get(number - 1);
    }

    @Test
    void workersJoinAndPassTrafficThroughPort443AProxyOrTheOtherIpVersion() throws IOException {
        Map<String, String> proxy = Map.of("HTTPS_PROXY", "http://user:" + PASSWORD + "@172.16.3.1:3128");
        host(1).start("--tls-listen", "443");
        host(1).command("swarm", "init", "--advertise-addr", Machine.address(1));
        host(1).command("network", "create", "--attachable", "--subnet", "10.1.0.0/24", "backend");
        String token =
                host(1).command("swarm", "join-token", "--quiet", "worker").strip();
        host(2).start();
        host(3).start(proxy);
        host(4).start();

        assertThat(host(2).command("swarm", "join", "--token", token, TLS_PORT)).contains("outbound-only");
        assertThat(host(3).command("swarm", "join", "--token", token, TLS_PORT)).contains("outbound-only");
        host(4).command("swarm", "join", "--token", token, "[fd39::1]:7946");

        byte[] content = new byte[500_000];
        new Random(1).nextBytes(content);
        Path files = Files.createDirectory(directory.resolve("www"));
        Path blob = Files.write(files.resolve("blob"), content);
        for (Machine host : hosts) {
            attach(host);
            lab.start(host.workload(), "busybox", "httpd", "-f", "-p", "80", "-h", files.toString());
        }
        for (int from = 1; from <= 4; from++) {
            for (int to = from + 1; to <= 4; to++) {
                awaitDownload(from, to, blob);
            }
        }
        assertThat(host(1).command("status")).contains("h2", "h3", "link");
        assertThat(host(2).command("netcheck")).contains("h1, tls, " + TLS_PORT);
        assertThat(host(3).command("netcheck")).contains("h1, proxy, ").doesNotContain(PASSWORD);

        // A restarted worker has only its stored state to find the TLS port again.
        host(3).kill();
        host(3).start(proxy);
        attach(host(3));
        awaitDownload(3, 2, blob);
        assertThat(host(3).logText()).doesNotContain(PASSWORD);
    }

    private void attach(Machine host) {
        String namespace = lab.path(host.workload()).toString();
        host.command("endpoint", "attach", "--network", "backend", "--name", host.workload(), "--netns", namespace);
    }

    private void awaitDownload(int from, int to, Path expected) {
        String address = lab.ip(host(to).workload(), "-4", "-brief", "address", "show", "scope", "global")
                .replaceFirst("(?s).*?(10\\.1\\.0\\.[0-9]+).*", "$1");
        String download = "curl -sf -m 10 --noproxy '*' http://" + address + "/blob | cmp - " + expected;
        await(
                () -> "h" + from + " does not reach h" + to
                        + hosts.stream().map(Machine::logTail).collect(Collectors.joining()),
                () -> lab.run(host(from).workload(), "bash", "-c", download).status() == 0);
    }
}
