package io.dunlin.node.edge.mesh;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a client whose address and port are still in use by an earlier backend connection. The client's address comes
 * from a PROXY header, because a loopback address is never preserved. The test runs the port's short timers itself.
 */
class PortReuseTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");
    private static final IpAddress INGRESS = IpAddress.parse("192.0.2.1");
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.10");
    private static final Target TARGET = new Target(IpAddress.parse("192.0.2.2"), 80);

    private final SocketStack ingress = new SocketStack(
            "test", new MemoryDevice("ingress", 1450), List.of(INGRESS), _ -> List.of(), () -> 0, new Random(1));
    private final IngressEndpoint endpoint = new IngressEndpoint(ingress, List.of());
    private final Queue<Runnable> pauses = new ConcurrentLinkedQueue<>();
    private HostSockets sockets;
    private TcpConnection earlier;
    private HostPort port;
    private Socket client;

    @BeforeEach
    void connectWhileThePortIsInUse() throws IOException {
        sockets = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, new ErrorLog("test"));
        earlier = endpoint.connectAs(new InetSocketAddress(CLIENT.toInetAddress(), 4000), TARGET)
                .orElseThrow();
        var options = new PortOptions(PortOptions.Proxy.NONE, false, List.of(Cidr.parse("127.0.0.0/8")));
        port = HostPort.tcp(
                withManualPauses(), endpoint, new PublishedPort(IpProtocol.TCP, LOOPBACK, 0, 80, true, options));
        sockets.call(() -> {
            port.open();
            return true;
        });
        port.setTargets(List.of(TARGET));
        client = new Socket(LOOPBACK.toInetAddress(), sockets.call(port::number));
        client.getOutputStream().write("PROXY TCP4 203.0.113.10 198.51.100.1 4000 80\r\n".getBytes(US_ASCII));
        await(() -> !pauses.isEmpty());
    }

    @AfterEach
    void tearDown() throws IOException {
        client.close();
        sockets.close();
        ingress.close();
    }

    private EventLoop withManualPauses() {
        return (EventLoop) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EventLoop.class}, (_, method, arguments) -> {
                    if (method.getName().equals("schedule") && ((Duration) arguments[0]).toSeconds() == 0) {
                        return pauses.add((Runnable) arguments[1]);
                    }
                    return method.invoke(sockets, arguments);
                });
    }

    private void endPause() throws IOException {
        sockets.call(() -> {
            pauses.remove().run();
            return true;
        });
    }

    private List<IpAddress> sources() {
        return ingress.withTcp(tcp ->
                tcp.connections().stream().map(TcpConnection::localAddress).toList());
    }

    @Test
    void theClientKeepsItsAddressIfTheEarlierConnectionCloses() throws IOException {
        endPause();
        ingress.withTcp(_ -> {
            earlier.abort();
            return true;
        });
        assertThat(sources()).isEmpty();

        endPause();

        assertThat(sources()).containsExactly(CLIENT);
        assertThat(pauses).isEmpty();
    }

    @Test
    void theClientGetsAnotherPortOfItsAddressIfTheEarlierConnectionStaysOpen() throws IOException {
        for (int i = 0; i < 9; i++) {
            assertThat(sources()).containsExactly(CLIENT);
            endPause();
        }

        assertThat(sources()).containsExactly(CLIENT, CLIENT);
        assertThat(pauses).isEmpty();
    }

    @Test
    void aWaitingClientIsChargedToTheMemoryBudgetUntilItsWaitEnds() throws IOException {
        ingress.withTcp(_ -> {
            earlier.abort();
            return true;
        });
        assertThat(sockets.call(ingress.budget()::used)).isEqualTo(WaitingClient.MEMORY);

        sockets.call(() -> {
            port.closeClients();
            return true;
        });
        endPause();

        assertThat(ingress.budget().used()).isZero();
    }
}
