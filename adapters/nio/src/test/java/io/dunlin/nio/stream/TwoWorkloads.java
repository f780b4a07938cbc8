package io.dunlin.nio.stream;

import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The endpoints {@code app} and {@code web} on one node, with providers that can also reach the host.
 */
final class TwoWorkloads implements AutoCloseable {
    static final InetAddress APP = IpAddress.parse("10.0.0.2").toInetAddress();
    static final InetAddress WEB = IpAddress.parse("10.0.0.3").toInetAddress();
    static final InetAddress WEB6 = IpAddress.parse("fd00:1::3").toInetAddress();
    static final InetAddress HOST = IpAddress.parse("127.0.161.9").toInetAddress();
    static final HostAccess ACCESS = HostAccess.except(TwoWorkloads::isOverlay).withWildcardOnHost(true);

    /** The two ends of a connection, in blocking mode. */
    record Pair(SocketChannel client, SocketChannel server) {}

    final Endpoint appEndpoint;
    final Endpoint webEndpoint;
    final SelectorProvider app;
    final SelectorProvider web;
    private final OverlayNode node;
    private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();

    TwoWorkloads() throws IOException {
        node = OverlayNode.start(
                NodeConfig.named("host1").dataPath("127.0.161.1").underlayMtu(1500));
        OverlayNetwork network = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00:1::/64"));
        appEndpoint = network.attach(EndpointSpec.named("app")
                .address("10.0.0.2")
                .address("fd00:1::2")
                .sockets());
        webEndpoint = network.attach(EndpointSpec.named("web")
                .address("10.0.0.3")
                .address("fd00:1::3")
                .sockets());
        app = OverlaySelectorProvider.of(appEndpoint.socketHost(), ACCESS);
        web = OverlaySelectorProvider.of(webEndpoint.socketHost(), ACCESS);
    }

    /** Only loopback is the host's, so no test can send traffic to another machine. */
    static boolean isOverlay(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isAnyLocalAddress();
    }

    /** Returns a resource, which is closed with this object. */
    <T extends Closeable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    ServerSocketChannel listen(InetAddress address) throws IOException {
        return own(web.openServerSocketChannel()).bind(new InetSocketAddress(address, 0));
    }

    /** Connects {@code app} to a listener of {@code web} on the given address. */
    Pair connect(InetAddress address) throws IOException {
        try (ServerSocketChannel listener = listen(address)) {
            SocketChannel client = own(app.openSocketChannel());
            client.connect(listener.getLocalAddress());
            return new Pair(client, own(listener.accept()));
        }
    }

    @Override
    public void close() throws IOException {
        try (node) {
            for (Closeable resource : resources) {
                resource.close();
            }
        }
    }
}
