package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that third-party programs reach external hosts through their node's gateway, in a {@link GatewayLab}. */
@Timeout(180)
@Tag("slow")
class GatewayNamespaceTest {
    private static final String OUTSIDE = GatewayLab.OUTSIDE;
    private static final String OUTSIDE_IPV6 = GatewayLab.OUTSIDE_IPV6;
    private static final String LINK_LOCAL = "169.254.7.7";
    private static final long BYTES = LongTests.either(100, 1000) * 1_000_000L;

    @TempDir
    private Path directory;

    private GatewayLab all;
    private NamespaceLab lab;
    private GatewayNodeProcess node;

    @BeforeEach
    void start() {
        Hosts.assumePossible("curl", "dig", "dnsmasq", "nginx", "socat");
        all = new GatewayLab(directory);
        lab = all.lab();
        node = all.node();
    }

    @AfterEach
    void tearDown() {
        if (all != null) {
            all.close();
        }
    }

    /** Attempts a connection from w1 and returns the error output. */
    private String dial(String host, int port) {
        return lab.run("w1", "timeout", "10", "bash", "-c", "exec 3<>/dev/tcp/" + host + "/" + port)
                .output();
    }

    @ParameterizedTest
    @CsvSource({"-4, " + OUTSIDE + ", 10.0.0.77", "-6, [" + OUTSIDE_IPV6 + "], fd00::77"})
    void whatARuleRoutesThroughAnEndpointDoesNotLeaveThroughTheHost(String family, String host, String vpn) {
        String url = "http://" + host + ":" + Nginx.HTTP + "/";
        int cannotConnect = 7;

        lab.ip("w1", family, "route", "add", "default", "via", vpn, "table", "7", "metric", "2000");
        lab.ip("w1", family, "rule", "add", "uidrange", "0-0", "table", "7");
        await(() -> all.curl("w1", url).status() == cannotConnect);

        lab.ip("w1", family, "route", "add", "throw", host.replaceAll("[\\[\\]]", ""), "table", "7");
        await(() -> all.curl("w1", url).status() == 0);
    }

    @Test
    void noPathOfARouteThroughAnEndpointLeavesThroughTheHost() {
        // Each line has the routes of w1, in which only the first path leads to the gateway. No rule is needed to
        // select a table.
        String cases = """
                route add {to} table 7 nexthop via {gateway} nexthop via {vpn}
                route add {to} nexthop via {gateway} nexthop via {vpn}
                route add {to} via {vpn} metric 9; route add {to} via {gateway} metric 8 table 7
                nexthop add id 1 via {gateway} dev eth0; nexthop add id 2 via {vpn} dev eth0; nexthop add id 3 group 1/2; route add {to} nhid 3
                -4 route add {to} via inet6 fd00::77
                -4 route add {to} table 7 nexthop via {gateway} nexthop via inet6 fd00::77
                -4 route add {to} via {gateway} metric 8; route add {to} tos 0x10 via {vpn} metric 9
                """;
        int cannotConnect = 7;
        lab.run("w1", "sysctl", "-w", "net.ipv4.nexthop_compat_mode=0").orFail();
        List<String> lines = cases.lines().toList();
        var refused = new LinkedHashMap<String, String>();
        for (boolean isIpv4 : List.of(true, false)) {
            String prefix = isIpv4 ? "10.0.0." : "fd00::";
            for (int i = 0; i < lines.size(); i++) {
                if (isIpv4 || !lines.get(i).startsWith("-4")) {
                    String to = (isIpv4 ? "203.0.113." : "2001:db8:113::") + (100 + i);
                    lab.run("out", "ip", "address", "add", to, "dev", "u0", isIpv4 ? "noprefixroute" : "nodad")
                            .orFail();
                    String url = "http://" + (isIpv4 ? to : "[" + to + "]") + ":" + Nginx.HTTP + "/";
                    all.curl("w1", url).orFail();
                    String commands = lines.get(i)
                            .replace("{to}", to)
                            .replace("{gateway}", prefix + 1)
                            .replace("{vpn}", prefix + 77)
                            .replaceAll("(id |group |/)(\\d)", isIpv4 ? "$0" : "$16$2");
                    for (String command : commands.split("; ", -1)) {
                        lab.ip("w1", command.split(" ", -1));
                    }
                    refused.put(url, commands);
                }
            }
        }
        refused.forEach((url, commands) ->
                await(() -> commands, () -> all.curl("w1", url).status() == cannotConnect));
        all.curl("w1", "http://" + OUTSIDE + ":" + Nginx.HTTP + "/").orFail();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-4", "-6"})
    void downloadsALargeFileByNameWithAnEqualHash(String family) throws IOException {
        Path file = directory.resolve("nginx-out").resolve("large");
        Program.run(Duration.ofMinutes(1), List.of("bash", "-c", "head -c " + BYTES + " /dev/urandom >" + file))
                .orFail();
        Path got = directory.resolve("got");
        all.curl("w1", family, "-o", got.toString(), "http://files.test:" + Nginx.HTTP + "/files/large")
                .orFail();
        assertThat(Files.mismatch(file, got)).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {OUTSIDE, "[" + OUTSIDE_IPV6 + "]"})
    void aHalfClosedConnectionKeepsWorking(String address) {
        lab.start("out", "socat", "-t20", "TCP6-LISTEN:9000,ipv6only=0,reuseaddr,fork", "SYSTEM:sha256sum");
        String hashes = "set -e -o pipefail; file=$(mktemp); trap 'rm -f $file' EXIT; head -c " + BYTES
                + " /dev/urandom >$file; sha256sum <$file; socat -t20 - TCP:" + address
                + ":9000,retry=50,interval=0.1 <$file";
        List<String> both = lab.run("w1", Duration.ofMinutes(2), "bash", "-c", hashes)
                .orFail()
                .output()
                .lines()
                .toList();
        assertThat(both).hasSize(2);
        assertThat(both.getLast()).isEqualTo(both.getFirst());
    }

    @Test
    void receivesFromAServerThatSendsFirst() {
        lab.start("out", "socat", "TCP6-LISTEN:9001,ipv6only=0,reuseaddr,fork", "SYSTEM:echo welcome");
        for (String address : List.of(OUTSIDE, "[" + OUTSIDE_IPV6 + "]")) {
            assertThat(lab.run("w1", "socat", "-u", "TCP:" + address + ":9001,retry=50,interval=0.1", "-")
                            .orFail()
                            .output())
                    .isEqualTo("welcome\n");
        }
        assertThat(node.readGreeting(OUTSIDE))
                .as("by an endpoint without a device")
                .isEqualTo("welcome");
        assertThat(node.readGreeting(OUTSIDE_IPV6)).isEqualTo("welcome");
    }

    @Test
    void queriesAnExternalNameServerOverUdpAndTcp() {
        for (String server : List.of("@" + OUTSIDE, "@" + OUTSIDE_IPV6)) {
            assertThat(all.dig(server, "+short", "files.test")).isEqualTo(OUTSIDE + "\n");
            assertThat(all.dig(server, "+tcp", "+short", "files.test", "AAAA")).isEqualTo(OUTSIDE_IPV6 + "\n");
        }
    }

    @Test
    void closedPortsAndUnreachableHostsFailImmediately() {
        for (String host : List.of(OUTSIDE, OUTSIDE_IPV6)) {
            assertThat(dial(host, 9)).contains("Connection refused");
        }
        assertThat(all.dig("@" + OUTSIDE_IPV6, "-p", "9", "files.test")).contains("connection refused");
        for (String host : List.of("2001:db8:113::77", "198.51.100.1", "2001:db8::1")) {
            assertThat(dial(host, 80)).contains("No route to host");
        }
    }

    @Test
    void forbiddenDestinationsAreRejectedImmediatelyAndCounted() {
        long before = node.refused();
        lab.ip("out", "address", "add", LINK_LOCAL + "/16", "dev", NamespaceLab.UNDERLAY);
        lab.ip("h1", "address", "add", "169.254.1.1/16", "dev", NamespaceLab.UNDERLAY);
        lab.start("out", "socat", "TCP4-LISTEN:4789,reuseaddr,fork", "SYSTEM:echo reached");
        assertThat(dial(LINK_LOCAL, Nginx.HTTP)).contains("Connection refused");
        assertThat(dial(OUTSIDE, 4789)).contains("Connection refused");
        assertThat(node.refused()).isEqualTo(before + 2);
        assertThat(all.dig("@192.168.39.1", "-p", "4789", "files.test")).contains("host unreachable");
        assertThat(node.refused()).isEqualTo(before + 3);
    }

    @Test
    void pingsAnExternalHost() {
        lab.run("h1", "sysctl", "-q", "-w", "net.ipv4.ping_group_range=0 2147483647")
                .orFail();
        assertThat(lab.run("w1", "ping", "-c3", "-i0.2", "-W5", OUTSIDE_IPV6).output())
                .contains("3 received", "0% packet loss");
        assertThat(lab.run("w1", "ping", "-c1", "-W5", "2001:db8::1").output()).contains("unreachable");
    }

    @Test
    void receivesExternalIcmpOverIpv4() {
        Hosts.assumeKernelAnswersEcho(); // a kernel that ignores echo requests sends no ICMP errors either
        assertThat(dial("203.0.113.77", 80)).contains("No route to host");
        assertThat(all.dig("@" + OUTSIDE, "-p", "9", "files.test")).contains("connection refused");
        lab.run("h1", "sysctl", "-q", "-w", "net.ipv4.ping_group_range=0 2147483647")
                .orFail();
        assertThat(lab.run("w1", "ping", "-c3", "-i0.2", "-W5", OUTSIDE).output())
                .contains("3 received");
    }

    @Test
    void aDefaultRouteOfTheWorkloadStaysWhereTheGatewayYields() {
        assertThat(lab.ip("w1", "route", "get", OUTSIDE)).contains("dev eth0");
        assertThat(lab.ip("w1", "route")).contains("default via 192.0.2.1 dev other0");
        assertThat(lab.ip("w3", "route", "get", OUTSIDE)).contains("dev other0");
        assertThat(lab.ip("w3", "route", "get", OUTSIDE_IPV6))
                .as("w3 has no IPv6 default route of its own")
                .contains("dev eth0");
    }

    @Test
    void otherWorkloadsHaveNoEgress() {
        for (String workload : List.of("w2", "c1")) {
            int tookTooLong = 28;
            assertThat(all.curl(workload, "--connect-timeout", "2", "http://" + OUTSIDE + ":" + Nginx.HTTP + "/")
                            .status())
                    .isEqualTo(tookTooLong);
        }
    }

    /** The destination, 198.51.100.10 in namespace "far", is behind the external host on a link with an MTU of 1280. */
    @ParameterizedTest
    @ValueSource(strings = {"198.51.100.10", "[2001:db8:51::10]"})
    void thePathMtuMayBeSmallerThanTheOverlayMtu(String address) {
        lab.namespace("far");
        String far = String.valueOf(lab.path("far").getFileName());
        lab.ip(
                "out", "link", "add", "f0", "mtu", "1280", "type", "veth", "peer", "name", "u0", "mtu", "1280", "netns",
                far);
        lab.ip("out", "address", "add", "198.51.100.1/24", "dev", "f0");
        lab.ip("out", "address", "add", "2001:db8:51::1/64", "dev", "f0", "nodad");
        lab.ip("out", "link", "set", "f0", "up");
        lab.ip("far", "address", "add", "198.51.100.10/24", "dev", "u0");
        lab.ip("far", "address", "add", "2001:db8:51::10/64", "dev", "u0", "nodad");
        lab.ip("far", "link", "set", "u0", "up");
        lab.ip("far", "route", "add", "default", "via", "198.51.100.1");
        lab.ip("far", "-6", "route", "add", "default", "via", "2001:db8:51::1");
        lab.ip("h1", "route", "add", "198.51.100.0/24", "via", OUTSIDE);
        lab.ip("h1", "-6", "route", "add", "2001:db8:51::/64", "via", OUTSIDE_IPV6);
        lab.run("out", "sysctl", "-q", "-w", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
                .orFail();
        lab.start("far", "socat", "-t20", "TCP6-LISTEN:9000,ipv6only=0,reuseaddr,fork", "EXEC:cat");
        lab.start("far", "socat", "-b2000", "UDP6-RECVFROM:9000,ipv6only=0,fork", "SYSTEM:wc -c");
        String echoed =
                "head -c 3000000 /dev/zero | socat -t20 - TCP:" + address + ":9000,retry=50,interval=0.1 | wc -c";
        assertThat(lab.run("w1", Duration.ofMinutes(1), "bash", "-c", echoed)
                        .orFail()
                        .output())
                .isEqualTo("3000000\n");
        String datagram = "head -c 1390 /dev/zero | socat -b2000 -t1 - UDP:" + address + ":9000";
        // the first datagram triggers path MTU discovery on the host
        Await.await(() -> lab.run("w1", "bash", "-c", datagram).output().equals("1390\n"));
    }
}
