package io.dunlin.daemon.forward;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DialerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web.1:81      | web.1:81: Connection refused: nothing listens on port 81/tcp of web.1, which listens on 80
            idle:80       | idle:80: Connection refused: service idle has no backends
            tasks.idle:80 | tasks.idle:80: unknown host: service idle has no backends
            """)
    void connectNamesTheCauseOfAFailureOnce(String target, String message) throws IOException {
        NodeConfig config =
                NodeConfig.named("n").dataPath("127.0.196.1").underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
        try (OverlayNode node = OverlayNode.start(config);
                SocketChannel unused = SocketChannel.open()) {
            OverlayNetwork network = node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24"));
            network.service(ServiceSpec.named("idle"));
            Endpoint web = network.attach(EndpointSpec.named("web.1").sockets());
            Endpoint client = network.attach(EndpointSpec.named("client").sockets());
            try (ServerSocket _ = web.serverSocketFactory().createServerSocket(80)) {
                Dialer dialer = Dialer.explaining(HostPort.parse(target, 0), client);

                assertThatThrownBy(() -> dialer.dial(unused)).hasMessage(message);
            }
        }
    }
}
