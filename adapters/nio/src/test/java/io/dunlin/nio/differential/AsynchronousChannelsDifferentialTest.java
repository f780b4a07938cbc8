package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.OverlayAsynchronousChannelProvider;
import io.dunlin.nio.differential.AsynchronousScenario.Host;
import io.dunlin.node.Endpoint;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's channels follow the JDK on Linux")
@Tag("slow")
class AsynchronousChannelsDifferentialTest {
    private static final int SEEDS = 5;
    private static final int EPISODES = 8;

    /** With host access, loopback is the host's. Without it, loopback is the endpoint's own. */
    @ParameterizedTest(name = "host access {0}, from {2} to {3}")
    @CsvSource({
        "true, 127.0.0.1, 10.0.0.2, 10.0.0.3, 0",
        "true, 127.0.0.1, 127.0.0.1, 127.0.0.1, 1000",
        "false, ::1, fd00::2, fd00::3, 2000"
    })
    void asynchronousChannelsAndGroupsBehaveLikeThoseOfTheJdk(
            boolean hasHost, String jdkAddress, String from, String to, long seedOffset) throws IOException {
        InetAddress loopback = IpAddress.parse(jdkAddress).toInetAddress();
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this host does not have " + jdkAddress);
        var jdk = new Host(AsynchronousChannelProvider.provider(), loopback);
        try (var pair = new EndpointPair("127.0.188.2")) {
            Host client = host(pair.first(), hasHost, from);
            Host server = host(pair.second(), hasHost, to);

            List<String> lines = SeededComparison.compare(
                    SEEDS,
                    seedOffset,
                    (seed, transcript) -> run(jdk, jdk, seed, transcript),
                    (seed, transcript) -> run(client, server, seed, transcript));

            assertThat(lines)
                    .as("the scenarios reach the interesting cases")
                    .anyMatch(line -> line.endsWith("300000 bytes, intact: true"))
                    .anyMatch(line -> line.endsWith("throws ConnectException"))
                    .anyMatch(line -> line.endsWith("throws InterruptedByTimeoutException"))
                    .anyMatch(line -> line.endsWith("throws CancellationException"))
                    .anyMatch(line -> line.endsWith("throws AsynchronousCloseException"))
                    .noneMatch(line -> line.endsWith("throws ExecutionException"));
        }
    }

    private static Host host(Endpoint endpoint, boolean hasHost, String address) {
        return new Host(
                hasHost
                        ? OverlayAsynchronousChannelProvider.of(endpoint.socketHost(), EndpointPair.HOST_ACCESS)
                        : OverlayAsynchronousChannelProvider.of(endpoint.socketHost()),
                IpAddress.parse(address).toInetAddress());
    }

    private static void run(Host client, Host server, long seed, Transcript transcript) throws Exception {
        try (var scenario = new AsynchronousScenario(client, server, seed, transcript)) {
            for (int episode = 0; episode < EPISODES; episode++) {
                scenario.runEpisode();
            }
        }
    }
}
