package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests forwarding a host port to a workload, which lasts while the client stays connected. */
class ForwardTest extends NodeUnderControl {
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private Endpoint endpoint;

    @BeforeEach
    void workload() throws IOException {
        try (var client = ControlClient.connect(path)) {
            var _ = client.sendAndWait(new CreateNetwork(
                    PlainRequests.networkJson(NetworkSpec.named("backend").subnet("10.0.0.0/24"))));
        }
        endpoint = node.networks().getFirst().attach(EndpointSpec.named("web").sockets());
        ServerSocket listening = endpoint.serverSocketFactory().createServerSocket(80);
        Thread.ofVirtual().start(() -> {
            try (Socket accepted = listening.accept()) {
                accepted.getInputStream().transferTo(accepted.getOutputStream());
            } catch (IOException e) {
                // the test is over
            }
        });
    }

    /** Starts forwarding to a target, and returns the host port. */
    private int forward(ControlClient client, @Nullable String target) throws InterruptedException {
        Thread.ofVirtual().start(() -> {
            try {
                client.forward(
                        new ForwardPort(null, "0", target, false, false),
                        (address, network) -> lines.add(address + " " + network),
                        lines::add);
            } catch (IOException e) {
                lines.add("ended");
            }
        });
        String first = lines.take();
        assertThat(first).startsWith("127.0.0.1:").endsWith(" backend");
        return Integer.parseInt(first.substring(first.indexOf(':') + 1, first.indexOf(' ')));
    }

    private static Socket dial(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    @Test
    void forwardsInBothDirections() throws Exception {
        try (var client = ControlClient.connect(path)) {
            try (Socket socket = dial(forward(client, "web:80"))) {
                socket.getOutputStream().write("there and back".getBytes(UTF_8));
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes())
                        .asString(UTF_8)
                        .isEqualTo("there and back");
            }
            assertThat(ask("{\"ask\":\"endpoints\"}\n")).containsPattern("forward-\\d+");
        }
        await(
                () -> "it ends with who asked for it",
                () -> !ask("{\"ask\":\"endpoints\"}\n").contains("forward-"));
    }

    @Test
    void reportsFailedConnections() throws Exception {
        try (var client = ControlClient.connect(path);
                var other = ControlClient.connect(path)) {
            assertThat(forward(other, "web:80")).as("one beside it").isPositive();
            int port = forward(client, "nowhere:80");
            assertThatThrownBy(() -> {
                        try (Socket socket = dial(port)) { // The reset can arrive before the connect returns.
                            var _ = socket.getInputStream().read();
                        }
                    })
                    .hasMessageContaining("Connection reset");
            assertThat(lines.take()).startsWith("nowhere:80: nowhere: name not found in any network of this endpoint");
        }
    }

    @Test
    void connectsToTheTargetOfASocksRequest() throws Exception {
        try (var client = ControlClient.connect(path)) {
            var proxy = new InetSocketAddress(InetAddress.getLoopbackAddress(), forward(client, null));
            try (var socket = new Socket(new Proxy(Proxy.Type.SOCKS, proxy))) {
                socket.connect(InetSocketAddress.createUnresolved("web", 80));
                socket.getOutputStream().write("there and back".getBytes(UTF_8));
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes())
                        .asString(UTF_8)
                        .isEqualTo("there and back");
            }
            try (var socket = new Socket(new Proxy(Proxy.Type.SOCKS, proxy))) {
                assertThatThrownBy(() -> socket.connect(InetSocketAddress.createUnresolved("nowhere", 80)))
                        .hasMessage("SOCKS: Host unreachable");
            }
        }
    }

    /**
     * Each case has the client's bytes and the proxy's reply in hexadecimal (RFC 1928), and the start of the reported
     * failure.
     */
    @ParameterizedTest
    @CsvSource({
        "04, '', a client did not use SOCKS 5", // SOCKS 4
        "050102, 05ff, a SOCKS client requires authentication", // password authentication only
        "050100 050200010a0000020050, 0500 05070001000000000000, rejected a SOCKS request: unsupported command", // BIND
        "050100 05010002, 0500 05080001000000000000, rejected a SOCKS request: unsupported address type", // unknown
        // address
        // type
        "050100 050100030120 0050, 0500 05040001000000000000, rejected a SOCKS request: invalid host", // a space as the
        // host name
        "050100 050100, 0500, a SOCKS client disconnected", // truncated request
    })
    void rejectsUnsupportedSocksRequestsWithASocksReply(String sent, String answer, String failure) throws Exception {
        HexFormat hex = HexFormat.of();
        try (var client = ControlClient.connect(path);
                Socket socket = dial(forward(client, null))) {
            socket.getOutputStream().write(hex.parseHex(sent.replace(" ", "")));
            socket.shutdownOutput();
            assertThat(hex.formatHex(socket.getInputStream().readAllBytes())).isEqualTo(answer.replace(" ", ""));
            assertThat(lines.take()).startsWith(failure);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void forwardsFromAUnixSocket() throws Exception {
        Path socket;
        try (var client = ControlClient.connect(path)) {
            Thread.ofVirtual().start(() -> {
                try {
                    client.forward(
                            new ForwardPort(null, null, "web:80", false, false),
                            (path, _) -> lines.add(path),
                            lines::add);
                } catch (IOException e) {
                    lines.add("ended");
                }
            });
            socket = Path.of(lines.take());
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())))
                    .isEqualTo("rwx------");
            try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                channel.write(UTF_8.encode("there and back"));
                channel.shutdownOutput();
                assertThat(everything(channel)).isEqualTo("there and back");
            }
        }
        await(() -> socket + " is left behind", () -> Files.notExists(socket.getParent()));
    }

    @Test
    void forwardsDatagramsInBothDirections() throws Exception {
        var server = endpoint.datagramSocket(53);
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    var question = server.receive(Duration.ofMinutes(1));
                    server.send(question.toBytes(), question.sender());
                }
            } catch (IOException e) {
                // the test is over
            }
        });
        try (var client = ControlClient.connect(path);
                var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> {
                try {
                    client.forward(
                            new ForwardPort(null, "localhost:0", "web:53", true, false),
                            (address, _) -> lines.add(address),
                            lines::add);
                } catch (IOException e) {
                    lines.add("ended");
                }
            });
            HostPort port = HostPort.parse(lines.take(), 0);
            byte[] sent = "there and back".getBytes(UTF_8);
            socket.send(new DatagramPacket(sent, sent.length, port.address()));
            var answer = new DatagramPacket(new byte[100], 100);
            socket.receive(answer);
            assertThat(new String(answer.getData(), 0, answer.getLength(), UTF_8))
                    .isEqualTo("there and back");
        }
    }

    @Test
    void rejectsInvalidRequests() throws Exception {
        int taken;
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            taken = other.getLocalPort();
            refuses(
                    String.valueOf(taken),
                    "web:80",
                    "listen address \"127.0.0.1:" + taken + "\": Address already in use");
        }
        refuses("nowhere.invalid:0", "web:80", "listen address \"nowhere.invalid:0\": unknown host nowhere.invalid");
        refuses("0", "web", "target \"web\": the port is missing: expected an address such as web:80");
        refuses("0", "web:many", "target \"web:many\": the port is not a number");
        refuses("99999", "web:80", "listen address: invalid port 99999: expected 0 to 65535");
        assertThat(ask("{\"ask\":\"endpoints\"}\n")).doesNotContain("forward");
    }

    private void refuses(String listen, String target, String reason) throws IOException {
        try (var client = ControlClient.connect(path)) {
            assertThatThrownBy(() ->
                            client.forward(new ForwardPort(null, listen, target, false, false), (_, _) -> {}, _ -> {}))
                    .isInstanceOf(BadInput.class)
                    .hasMessageStartingWith("the node rejected the request: " + reason);
        }
    }
}
