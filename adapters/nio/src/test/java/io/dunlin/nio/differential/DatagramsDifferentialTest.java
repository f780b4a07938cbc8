package io.dunlin.nio.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.differential.DatagramScenario.Host;
import io.dunlin.node.Endpoint;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's channels follow the JDK on Linux")
@Tag("slow")
class DatagramsDifferentialTest {
    private static final int SEEDS = 6;
    private static final int STEPS = 330;

    /**
     * With host access, loopback is the host's. Without it, loopback is the endpoint's own. The JDK always runs over
     * IPv6, because some hosts filter ICMP for IPv4 even on loopback.
     */
    @ParameterizedTest(name = "host access {0}, between {1} and {2}")
    @CsvSource({
        "true, 10.0.0.2, 10.0.0.3, 0",
        "true, ::1, ::1, 1000",
        "false, fd00::2, fd00::3, 2000",
        "false, 127.0.0.1, 127.0.0.1, 3000"
    })
    void datagramChannelsAndTheirSocketsBehaveLikeThoseOfTheJdk(
            boolean hasHost, String first, String second, long seedOffset) throws IOException {
        InetAddress loopback = IpAddress.parse("::1").toInetAddress();
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this host does not have ::1");
        List<Host> jdk = List.of(
                new Host(SelectorProvider.provider(), loopback), new Host(SelectorProvider.provider(), loopback));

        List<String> lines = SeededComparison.compare(
                SEEDS, seedOffset, (seed, transcript) -> run(jdk, seed, transcript), (seed, transcript) -> {
                    // New endpoints start with a new allowance of ICMP errors.
                    try (var pair = new EndpointPair("127.0.188.1")) {
                        Endpoint other = first.equals(second) ? pair.first() : pair.second();
                        run(
                                List.of(host(pair.first(), hasHost, first), host(other, hasHost, second)),
                                seed,
                                transcript);
                    }
                });

        assertThat(lines)
                .as("the scenarios reach the interesting cases")
                .anyMatch(line -> line.matches(".* receive .* -> host:.*"))
                .anyMatch(line -> line.endsWith("throws PortUnreachableException"))
                .anyMatch(line -> line.endsWith("throws SocketTimeoutException"))
                .anyMatch(line -> line.endsWith("throws ClosedByInterruptException"))
                .anyMatch(line -> line.endsWith("throws BindException"));
    }

    private static Host host(Endpoint endpoint, boolean hasHost, String address) {
        return new Host(
                hasHost
                        ? OverlaySelectorProvider.of(endpoint.socketHost(), EndpointPair.HOST_ACCESS)
                        : OverlaySelectorProvider.of(endpoint.socketHost()),
                IpAddress.parse(address).toInetAddress());
    }

    private static void run(List<Host> hosts, long seed, Transcript transcript) throws IOException {
        try (var scenario = new DatagramScenario(hosts, seed, transcript)) {
            scenario.run(STEPS);
        }
    }
}
