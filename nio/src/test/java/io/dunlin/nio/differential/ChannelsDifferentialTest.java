package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.differential.ChannelScenario.Hosts;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the same seeded operations on the JDK's channels over loopback and on those of an endpoint, and compares all
 * results and exception classes.
 *
 * <p>{@code -Dchannels.seed=N} starts at another seed, and {@code -Dchannels.seeds=N} sets how many are run.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's channels follow the JDK on Linux")
class ChannelsDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("channels.seed", 1);
    private static final int SEEDS = Integer.getInteger("channels.seeds", 10);
    private static final int STEPS = 400;

    private OverlayNode node;
    private Endpoint client;
    private Endpoint server;

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(NodeConfig.named("host1")
                .dataPath("127.0.187.1")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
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

    /** With host access, loopback is the host's. Without it, loopback is the endpoint's own. */
    @ParameterizedTest(name = "host access {0}, from {2} to {3}")
    @CsvSource({
        "false, 127.0.0.1, 10.0.0.2, 10.0.0.3, 0",
        "false, 127.0.0.1, 127.0.0.1, 127.0.0.1, 1000",
        "true, 127.0.0.1, 10.0.0.2, 10.0.0.3, 2000",
        "true, ::1, fd00::2, fd00::3, 3000",
        "true, 127.0.0.1, 127.0.0.1, 127.0.0.1, 4000"
    })
    void channelsAndSelectorsBehaveLikeThoseOfTheJdk(
            boolean hasHost, String jdkAddress, String from, String to, long seedOffset) throws IOException {
        InetAddress loopback = InetAddress.ofLiteral(jdkAddress);
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this host does not have " + jdkAddress);
        var jdk = new Hosts(SelectorProvider.provider(), loopback, SelectorProvider.provider(), loopback);
        var overlay = new Hosts(
                provider(from.equals(to) ? server : client, hasHost),
                InetAddress.ofLiteral(from),
                provider(server, hasHost),
                InetAddress.ofLiteral(to));

        var all = new ArrayList<String>();
        assertAll(LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS).mapToObj(seed -> () -> {
            List<String> expected = run("the JDK", jdk, seed, seedOffset, List.of());
            assertThat(run("the overlay", overlay, seed, seedOffset, expected)).isEqualTo(expected);
            all.addAll(expected);
        }));
        assertThat(all)
                .as("the scenarios reach the interesting cases")
                .anyMatch(line -> line.contains(" read ") && line.endsWith("-> -1"))
                .anyMatch(line -> line.contains("write until it fails"))
                .anyMatch(line -> line.endsWith("throws ClosedByInterruptException"))
                .anyMatch(line -> line.endsWith("throws AsynchronousCloseException"))
                .anyMatch(line -> line.endsWith("throws CancelledKeyException"))
                .anyMatch(line -> line.endsWith("throws BindException"))
                .anyMatch(line -> line.matches("selector.*client\\d+=.*(sink|source|datagrams)=.*"));
    }

    private static SelectorProvider provider(Endpoint endpoint, boolean hasHost) {
        return hasHost
                ? OverlaySelectorProvider.of(
                        endpoint.socketHost(), HostAccess.except(a -> !a.isLoopbackAddress() && !a.isAnyLocalAddress()))
                : OverlaySelectorProvider.of(endpoint.socketHost());
    }

    private static List<String> run(String side, Hosts hosts, long seed, long seedOffset, List<String> expected) {
        var transcript = new Transcript(expected);
        try {
            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
                try (var scenario = new ChannelScenario(hosts, seed + seedOffset, transcript)) {
                    scenario.run(STEPS);
                }
            });
            return transcript.lines();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "-Dchannels.seed=" + seed + " fails on " + side + " after:\n" + transcript.lastLines() + "\n"
                            + e.getMessage(),
                    e);
        }
    }
}
