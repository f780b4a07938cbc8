package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests connecting and listening on the overlay with standard Java sockets. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class EndpointSocketsTest {
    private static final int LARGE = 50_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private OverlayNode node;
    private Endpoint client;
    private Endpoint server;

    @BeforeEach
    void twoEndpoints() throws IOException {
        node = OverlayNode.start(NodeConfig.named("host1")
                .dataPath("127.0.94.1")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        OverlayNetwork network =
                node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24").subnet("fd00::/64"));
        client = network.attach(EndpointSpec.named("app").sockets());
        server = network.attach(EndpointSpec.named("web").sockets());
    }

    @AfterEach
    void end() throws IOException {
        node.close();
    }

    private static void serve(ServerSocket listening) {
        Thread.ofVirtual().start(() -> {
            try (Socket accepted = listening.accept()) {
                accepted.getInputStream().transferTo(accepted.getOutputStream());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void echoesData() throws Exception {
        try (ServerSocket listening = server.serverSocketFactory().createServerSocket(80)) {
            serve(listening);
            try (Socket socket = client.socketFactory().createSocket("web", 80)) {
                assertThat(socket.getInetAddress().getHostName()).isEqualTo("web");
                var sent = new byte[LARGE];
                new Random(1).nextBytes(sent);
                var received = CompletableFuture.supplyAsync(() -> {
                    try {
                        return socket.getInputStream().readAllBytes();
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                });
                socket.getOutputStream().write(sent);
                socket.shutdownOutput();
                assertThat(received.get()).isEqualTo(sent);
            }
        }
    }

    @Test
    void echoesDatagrams() throws Exception {
        try (var listening = server.datagramSocket(53);
                var socket = client.datagramSocket(0)) {
            for (String address : List.of("10.0.0.3", "fd00::3")) {
                socket.send("question".getBytes(UTF_8), new InetSocketAddress(address, 53));
                var question = listening.receive(TIMEOUT);
                assertThat(question.toBytes()).asString(UTF_8).isEqualTo("question");
                assertThat(question.sender().getPort()).isEqualTo(socket.localPort());
                listening.send("answer".getBytes(UTF_8), question.sender());
                assertThat(socket.receive(TIMEOUT).toBytes()).asString(UTF_8).isEqualTo("answer");
            }
            assertThatThrownBy(() -> socket.send(new byte[65_508], new InetSocketAddress("10.0.0.3", 53)))
                    .hasMessageStartingWith("Message too long");
            assertThatThrownBy(() -> server.datagramSocket(53)).isInstanceOf(BindException.class);
            assertThatThrownBy(() -> socket.receive(Duration.ZERO)).isInstanceOf(SocketTimeoutException.class);
            socket.connect(InetSocketAddress.createUnresolved("web", 54));
            socket.send(new byte[1]);
            assertThatThrownBy(() -> socket.receive(TIMEOUT)).isInstanceOf(PortUnreachableException.class);
        }
    }

    @Test
    void failuresMatchTheJdk() throws Exception {
        assertThatThrownBy(() -> client.socketFactory().createSocket("web", 81))
                .isInstanceOf(ConnectException.class)
                .hasMessage("Connection refused");
        assertThatThrownBy(() -> client.socketFactory().createSocket("nobody.invalid", 81))
                .isInstanceOf(UnknownHostException.class);
        try (ServerSocket listening = server.serverSocketFactory().createServerSocket(0)) {
            listening.setSoTimeout(10);
            assertThatThrownBy(listening::accept)
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasMessage("Accept timed out");
            listening.setSoTimeout(0);
            try (Socket socket = client.socketFactory().createSocket("web", listening.getLocalPort())) {
                Socket accepted = listening.accept();
                socket.setSoTimeout(10);
                assertThatThrownBy(() -> socket.getInputStream().read())
                        .isInstanceOf(SocketTimeoutException.class)
                        .hasMessage("Read timed out");
                accepted.getOutputStream().write("bye".getBytes(UTF_8));
                accepted.setSoLinger(true, 0);
                accepted.close();
                socket.setSoTimeout(0);
                assertThatThrownBy(() -> socket.getInputStream().readAllBytes())
                        .isInstanceOf(SocketException.class)
                        .hasMessage("Connection reset");
            }
        }
    }

    @Test
    void closingTheEndpointFailsABlockedRead() throws Exception {
        try (ServerSocket listening = server.serverSocketFactory().createServerSocket(80);
                Socket socket = client.socketFactory().createSocket("web", 80);
                Socket _ = listening.accept()) {
            var reading = CompletableFuture.supplyAsync(() -> {
                try {
                    return socket.getInputStream().read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            client.close();
            assertThatThrownBy(reading::get).hasRootCauseMessage("Socket closed");
        }
    }
}
