package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.platform.Platform;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Starts {@link LoopbackNodes} in 127.0.202.0/24 for the tests of access policies. An endpoint's addresses in both IP
 * versions end with the same number.
 */
final class PolicyNodes implements AutoCloseable {
    static final String IPV4 = "10.0.0.";
    static final String IPV6 = "fd00::";
    static final NetworkSpec NETWORK =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
    static final int TIMEOUT_MILLIS = 30_000;

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final List<OverlayNode> nodes = new ArrayList<>();
    private final int firstAddress;

    /** Creates a cluster whose node {@code n} has the address {@code 127.0.202.(firstAddress + n)}. */
    PolicyNodes(int firstAddress) {
        this.firstAddress = firstAddress;
    }

    /** A TCP connection, with both of its ends. */
    record Connection(Socket client, Socket server) implements AutoCloseable {
        void assertCarriesData() throws IOException {
            client.getOutputStream().write(1);
            assertThat(server.getInputStream().read()).isEqualTo(1);
            server.getOutputStream().write(2);
            assertThat(client.getInputStream().read()).isEqualTo(2);
        }

        @Override
        public void close() throws IOException {
            client.close();
            server.close();
        }
    }

    String address(int number) {
        return "127.0.202." + (firstAddress + number);
    }

    GossipConfig gossip(String name) {
        return loopback.gossip(name).encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
    }

    OverlayNode start(int number) throws IOException {
        return start(number, NodeOptions.DEFAULT);
    }

    OverlayNode start(int number, NodeOptions options) throws IOException {
        OverlayNode node = loopback.start(config(number), options);
        nodes.add(node);
        return node;
    }

    /** Starts a node without seeds, which the later ones join. */
    OverlayNode start(int number, UnaryOperator<NodeConfig> settings, Platform platform, LongSupplier nanoClock)
            throws IOException {
        loopback.joinAt("");
        OverlayNode node = OverlayNode.start(settings.apply(config(number)), platform, nanoClock);
        nodes.add(node);
        joinAt(node);
        return node;
    }

    private NodeConfig config(int number) {
        String name = "n" + number;
        return loopback.config(name, address(number))
                .names(NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of())))
                .gossip(gossip(name));
    }

    void joinAt(OverlayNode seed) {
        loopback.joinAt(seed.gossipAddress().orElseThrow().toString());
    }

    void joinAt(Gossip seed) {
        joinAt(HostPort.text(seed.local().address()));
    }

    void joinAt(String hostAndPort) {
        loopback.joinAt(hostAndPort);
    }

    static EndpointSpec endpoint(String name, int number) {
        return EndpointSpec.named(name).address(IPV4 + number).address(IPV6 + number);
    }

    /** Waits until each network knows the endpoints of the others. */
    static void awaitEndpoints(OverlayNetwork... networks) {
        for (OverlayNetwork network : networks) {
            for (OverlayNetwork other : networks) {
                await(() -> other.equals(network)
                        || other.endpoints().stream()
                                .allMatch(endpoint -> network.peers()
                                        .find(endpoint.spec().name())
                                        .isPresent()));
            }
        }
    }

    static Connection connect(Endpoint from, String address, ServerSocket listener) throws IOException {
        return accept(dial(from, address, listener.getLocalPort()), listener);
    }

    static Connection accept(Socket client, ServerSocket listener) throws IOException {
        listener.setSoTimeout(TIMEOUT_MILLIS);
        Socket server = listener.accept();
        client.setSoTimeout(TIMEOUT_MILLIS);
        server.setSoTimeout(TIMEOUT_MILLIS);
        return new Connection(client, server);
    }

    static Socket dial(Endpoint from, String address, int port) throws IOException {
        Socket socket = from.socketFactory().createSocket();
        try {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    static void assertAllowed(Endpoint from, String address, ServerSocket listener) throws IOException {
        try (Connection connection = connect(from, address, listener)) {
            connection.assertCarriesData();
        }
    }

    /** Checks that a connection is refused, although the port has a listener. */
    static void assertRefused(Endpoint from, String address, ServerSocket listener) {
        assertThat(listener.isClosed()).isFalse();
        assertThatThrownBy(() -> dial(from, address, listener.getLocalPort()).close())
                .as("from %s to %s", from.spec().name(), address)
                .isInstanceOf(ConnectException.class);
    }

    @Override
    public void close() throws IOException {
        for (OverlayNode node : nodes.reversed()) {
            node.close();
        }
    }
}
