package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which client address an in-memory backend sees on a published port, with and without a load balancer in front.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ProxyProtocolTest extends NodeUnderControl {
    private static final String HOST = "127.0.89.1";
    private static final String BALANCER = "127.0.89.2";
    private static final String CLIENT = "127.0.89.3";
    private static final int PORT = 18_090;
    private static final String NAMED = "PROXY TCP4 203.0.113.7 198.51.100.1 4711 443\r\n";

    private String published = "";

    /** Publishes a service with the given options, and returns its backend's listening socket. */
    private ServerSocket publish(String options) throws IOException {
        try (var client = ControlClient.connect(path)) {
            client.sendAndWait(new CreateNetwork(PlainRequests.networkJson(
                    NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"))));
        }
        try (var client = ControlClient.connect(path)) {
            String port = "published=" + HOST + ":" + PORT + ",target=80," + options;
            var request = PlainRequests.createService("backend", ServiceSpec.named("web"), PublishedPort.parse(port));
            published = Objects.requireNonNull(
                            client.sendAndWait(request).services().getFirst().endpoint())
                    .format();
        }
        ServerSocket backend = node.networks()
                .getFirst()
                .attach(EndpointSpec.named("web.1").service("web").sockets())
                .serverSocketFactory()
                .createServerSocket(80);
        backend.setSoTimeout(20_000);
        return backend;
    }

    /** Connects to the port from the given local address as soon as the port is open. */
    private static Socket call(String from, String bytes) throws IOException {
        var called = new AtomicReference<Socket>();
        await(() -> {
            try {
                var socket = new Socket();
                called.set(socket);
                socket.bind(new InetSocketAddress(from, 0));
                socket.connect(new InetSocketAddress(HOST, PORT));
                return true;
            } catch (ConnectException e) {
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        Socket socket = called.get();
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String read(Socket socket, int bytes) throws IOException {
        socket.setSoTimeout(20_000);
        return new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.ISO_8859_1);
    }

    @Test
    void aBackendGetsTheHeaderBeforeTheClientSendsData() throws IOException {
        ServerSocket backend = publish("proxy=v1");
        assertThat(published).isEqualTo(HOST + ":" + PORT + "->80/tcp proxy=v1");
        try (Socket client = call(CLIENT, "");
                Socket accepted = backend.accept()) {
            String header = "PROXY TCP4 " + CLIENT + " " + HOST + " " + client.getLocalPort() + " " + PORT + "\r\n";
            assertThat(read(accepted, header.length())).isEqualTo(header);
            client.getOutputStream().write('!');
            assertThat(accepted.getInputStream().read()).isEqualTo('!');
        }
    }

    @Test
    void aTrustedBalancerNamesTheClientAndOthersDoNot() throws IOException {
        ServerSocket backend = publish("balancer=" + BALANCER);
        assertThat(published).endsWith(" balancer=" + BALANCER + "/32");
        try (Socket balancer = call(BALANCER, NAMED.substring(0, 20))) {
            balancer.getOutputStream().write((NAMED.substring(20) + "hello").getBytes(StandardCharsets.US_ASCII));
            try (Socket accepted = backend.accept()) {
                assertThat(accepted.getRemoteSocketAddress()).isEqualTo(new InetSocketAddress("203.0.113.7", 4711));
                assertThat(read(accepted, 5)).isEqualTo("hello");
                accepted.getOutputStream().write('!');
                assertThat(balancer.getInputStream().read()).isEqualTo('!');
            }
        }
        try (Socket _ = call(CLIENT, NAMED);
                Socket accepted = backend.accept()) {
            assertThat(accepted.getInetAddress().getHostAddress()).startsWith("10.0.0.");
            assertThat(read(accepted, NAMED.length())).isEqualTo(NAMED);
        }
    }

    @Test
    void theNamedClientIsPassedOnFromTheNodesOwnAddress() throws IOException {
        ServerSocket backend = publish("proxy=v1,snat=true,balancer=127.0.89.2/31");
        try (Socket _ = call(BALANCER, NAMED + "hello");
                Socket accepted = backend.accept()) {
            assertThat(accepted.getInetAddress().getHostAddress()).startsWith("10.0.0.");
            assertThat(read(accepted, NAMED.length() + 5)).isEqualTo(NAMED + "hello");
        }
        try (Socket _ = call(BALANCER, "PROXY UNKNOWN\r\n");
                Socket accepted = backend.accept()) {
            String header = "PROXY TCP4 " + BALANCER + " " + HOST + " ";
            assertThat(read(accepted, header.length())).as("a health check").isEqualTo(header);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"GET / HTTP/1.1\r\n\r\n", "PROXY TCP4 203.0.113.7"})
    void aBalancerWithoutAWholeHeaderIsReset(String bytes) throws IOException {
        try (ServerSocket _ = publish("balancer=127.0.89.0/24");
                Socket balancer = call(BALANCER, bytes)) {
            assertThatThrownBy(() -> balancer.getInputStream().read())
                    .isInstanceOf(SocketException.class)
                    .hasMessageContaining("reset");
        }
    }
}
