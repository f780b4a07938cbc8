package io.dunlin.node.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the same seeded operations on the JDK's sockets over loopback and on those of an endpoint, and compares all results and exception classes.
 *
 * <p>{@code -Dsockets.seed=N} starts at another seed, and {@code -Dsockets.seeds=N} sets how many are run.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's sockets follow the JDK on Linux")
@Tag("slow")
class SocketsDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("sockets.seed", 1);
    private static final int SEEDS = Integer.getInteger("sockets.seeds", 8);
    private static final int STEPS = 250;
    private static final int CONTEXT_LINES = 40;

    private OverlayNode node;
    private Endpoint client;
    private Endpoint server;

    private interface Run {
        List<String> transcript(long seed) throws IOException;
    }

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(
                NodeConfig.named("host1").dataPath("127.0.101.1").underlayMtu(1500));
        OverlayNetwork network =
                node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24").subnet("fd00::/64"));
        client = network.attach(EndpointSpec.named("client")
                .address("10.0.0.2")
                .address("fd00::2")
                .sockets());
        server = network.attach(EndpointSpec.named("server")
                .address("10.0.0.3")
                .address("fd00::3")
                .sockets());
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private static InetAddress loopback(String literal) throws IOException {
        InetAddress address = IpAddress.parse(literal).toInetAddress();
        assumeTrue(NetworkInterface.getByInetAddress(address) != null, "this host does not have " + literal);
        return address;
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 10.0.0.2, 10.0.0.3, 0",
        "::1, fd00::2, fd00::3, 1000",
        "127.0.0.1, 127.0.0.1, 127.0.0.1, 2000"
    })
    void tcpSocketsBehaveLikeThoseOfTheJdk(String jdkAddress, String from, String to, long seedOffset)
            throws IOException {
        InetAddress loopback = loopback(jdkAddress);
        SocketFactory sockets = SocketFactory.getDefault();
        var jdk = new TcpScenario.Hosts(sockets, loopback, sockets, ServerSocketFactory.getDefault(), loopback);
        var overlay = new TcpScenario.Hosts(
                (from.equals(to) ? server : client).socketFactory(),
                IpAddress.parse(from).toInetAddress(),
                server.socketFactory(),
                server.serverSocketFactory(),
                IpAddress.parse(to).toInetAddress());
        assertThat(compare(seedOffset, seed -> runTcp(jdk, seed), seed -> runTcp(overlay, seed)))
                .as("the scenarios reach the interesting cases")
                .anyMatch(line -> line.endsWith("read at the end -> -1"))
                .anyMatch(line -> line.endsWith("write until it fails throws SocketException"))
                .anyMatch(line -> line.endsWith("throws BindException"));
    }

    private static List<String> runTcp(TcpScenario.Hosts hosts, long seed) throws IOException {
        try (var scenario = new TcpScenario(hosts, seed)) {
            return scenario.run(STEPS);
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 10.0.0.2, 10.0.0.3, 0", "::1, fd00::2, fd00::3, 1000", "::1, ::1, ::1, 2000"})
    void udpSocketsBehaveLikeThoseOfTheJdk(String jdkAddress, String from, String to, long seedOffset)
            throws IOException {
        UdpScenario.Host jdk = UdpScenario.ofJdk(loopback(jdkAddress));
        List<UdpScenario.Host> overlay = List.of(
                UdpScenario.ofOverlay(
                        from.equals(to) ? server : client, IpAddress.parse(from).toInetAddress()),
                UdpScenario.ofOverlay(server, IpAddress.parse(to).toInetAddress()));
        assertThat(compare(seedOffset, seed -> runUdp(List.of(jdk, jdk), seed), seed -> runUdp(overlay, seed)))
                .as("the scenarios reach the interesting cases")
                .anyMatch(line -> line.endsWith("send 65507 -> ok"))
                .anyMatch(line -> line.endsWith("send 65528 throws SocketException"));
    }

    private static List<String> runUdp(List<UdpScenario.Host> hosts, long seed) throws IOException {
        try (var scenario = new UdpScenario(hosts, seed)) {
            return scenario.run(STEPS);
        }
    }

    /** Fails at the first difference, and otherwise returns the lines of all seeds. */
    private static List<String> compare(long seedOffset, Run jdk, Run overlay) {
        var all = new ArrayList<String>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            List<String> expected = run("the JDK", jdk, seed, seedOffset);
            List<String> actual = run("the overlay", overlay, seed, seedOffset);
            int same = 0;
            while (same < Math.min(expected.size(), actual.size())
                    && expected.get(same).equals(actual.get(same))) {
                same++;
            }
            String before = String.join("\n", expected.subList(Math.max(0, same - CONTEXT_LINES), same));
            assertThat(actual.stream().skip(same).findFirst())
                    .as("-Dsockets.seed=%d differs from the JDK after:%n%s%n", seed, before)
                    .isEqualTo(expected.stream().skip(same).findFirst());
            all.addAll(expected);
        }
        return all;
    }

    private static List<String> run(String side, Run run, long seed, long seedOffset) {
        try {
            return Assertions.assertTimeoutPreemptively(Duration.ofMinutes(2), () -> run.transcript(seed + seedOffset));
        } catch (AssertionError | Exception e) {
            throw new AssertionError("-Dsockets.seed=" + seed + " fails on " + side, e);
        }
    }
}
