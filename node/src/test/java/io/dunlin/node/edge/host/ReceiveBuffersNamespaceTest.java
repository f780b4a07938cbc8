package io.dunlin.node.edge.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiveBuffersNamespaceTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void aPrivilegedNodeExceedsTheHostsLimit(String address) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        IpAddress local = IpAddress.parse(address);
        int bytes = 2
                * Integer.parseInt(Files.readAllLines(Path.of("/proc/sys/net/core/rmem_max"))
                        .getFirst());
        try (var channel =
                DatagramChannel.open(local.isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6)) {
            channel.bind(new InetSocketAddress(local.toInetAddress(), 0));

            ReceiveBuffers.enlarge(channel, bytes);

            assertThat(channel.getOption(StandardSocketOptions.SO_RCVBUF)).isEqualTo(bytes);
        }
    }
}
