package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.differential.MulticastScenario.Host;
import io.dunlin.node.NetworkOptions;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's channels follow the JDK on Linux")
class MulticastDifferentialTest {
    private static final int SEEDS = 12;
    private static final int STEPS = 300;

    @Test
    void membershipsAndBroadcastsBehaveLikeThoseOfTheJdk() throws IOException {
        List<Host> jdk = List.of(
                new Host(
                        SelectorProvider.provider(),
                        IpAddress.parse("127.0.206.2").toInetAddress()),
                new Host(
                        SelectorProvider.provider(),
                        IpAddress.parse("127.0.206.3").toInetAddress()));
        try (var pair = new EndpointPair("127.0.206.1", NetworkOptions.DEFAULT.multicast())) {
            List<Host> overlay = List.of(
                    new Host(OverlaySelectorProvider.of(pair.first().socketHost()), EndpointPair.FIRST),
                    new Host(OverlaySelectorProvider.of(pair.second().socketHost()), EndpointPair.SECOND));

            List<String> lines = SeededComparison.compare(
                    SEEDS,
                    0,
                    (seed, transcript) -> run(jdk, "127.255.255.255", seed, transcript),
                    (seed, transcript) -> run(overlay, "10.0.0.255", seed, transcript));

            assertThat(lines)
                    .as("the scenarios reach the interesting cases")
                    .anyMatch(line -> line.matches("received -> .*5000 from host0, .*"))
                    .anyMatch(line -> line.matches("key .* unblock .* -> ok"))
                    .anyMatch(line -> line.endsWith("to broadcast throws BindException"))
                    .anyMatch(line -> line.matches(".* joins .* throws IllegalStateException"));
            assertThat(pair.first().groups().joined()).isEmpty();
            assertThat(pair.second().groups().joined()).isEmpty();
        }
    }

    private static void run(List<Host> hosts, String broadcast, long seed, Transcript transcript) throws IOException {
        // For a provider without host access, any interface stands for the overlay.
        NetworkInterface loopback =
                NetworkInterface.getByInetAddress(IpAddress.parse("127.0.0.1").toInetAddress());
        try (var scenario =
                new MulticastScenario(hosts, IpAddress.parse(broadcast).toInetAddress(), loopback, seed, transcript)) {
            scenario.run(STEPS);
        }
    }
}
