package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PortOpeningTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    @Test
    void aPortRefusesClientsUntilItHasATarget() throws IOException {
        var ingress = new SocketStack(
                "test",
                new MemoryDevice("ingress", 1450),
                List.of(IpAddress.parse("192.0.2.1")),
                _ -> List.of(),
                () -> 0,
                new Random(1));
        var options = new PortOptions(PortOptions.Proxy.NONE, false, List.of());
        try (var loop = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, new ErrorLog("test"))) {
            HostPort port = HostPort.tcp(
                    loop,
                    new IngressEndpoint(ingress, List.of()),
                    new PublishedPort(IpProtocol.TCP, LOOPBACK, 0, 80, true, options));
            loop.call(() -> {
                port.openIfServing();
                return true;
            });
            int number = loop.call(port::number);
            assertThatThrownBy(() -> new Socket(LOOPBACK.toInetAddress(), number).close())
                    .isInstanceOf(ConnectException.class);

            port.setTargets(List.of(new Target(IpAddress.parse("192.0.2.2"), 80)));
            try (var client = new Socket(LOOPBACK.toInetAddress(), loop.call(port::number))) {
                assertThat(client.getPort()).isEqualTo(number);
            }
        } finally {
            ingress.close();
        }
    }
}
