package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.differential.ChannelScenario.Hosts;
import io.dunlin.node.Endpoint;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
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
@Tag("slow")
class ChannelsDifferentialTest {
    private static final int STEPS = 400;

    private final EndpointPair endpoints = new EndpointPair("127.0.187.1");
    private final Endpoint client = endpoints.first();
    private final Endpoint server = endpoints.second();

    ChannelsDifferentialTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        endpoints.close();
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
        InetAddress loopback = IpAddress.parse(jdkAddress).toInetAddress();
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this host does not have " + jdkAddress);
        var jdk = new Hosts(SelectorProvider.provider(), loopback, SelectorProvider.provider(), loopback);
        var overlay = new Hosts(
                provider(from.equals(to) ? server : client, hasHost),
                IpAddress.parse(from).toInetAddress(),
                provider(server, hasHost),
                IpAddress.parse(to).toInetAddress());

        List<String> all = SeededComparison.compare(10, seedOffset, scenario(jdk), scenario(overlay));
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
                        endpoint.socketHost(),
                        HostAccess.except(a -> !a.isLoopbackAddress() && !a.isAnyLocalAddress())
                                .withWildcardOnHost(true))
                : OverlaySelectorProvider.of(endpoint.socketHost());
    }

    private static SeededComparison.Run scenario(Hosts hosts) {
        return (seed, transcript) -> {
            try (var scenario = new ChannelScenario(hosts, seed, transcript)) {
                scenario.run(STEPS);
            }
        };
    }
}
