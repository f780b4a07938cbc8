package io.dunlin.benchmarks.tcp;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.dunlin.testkit.LossyRelay;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Two hosts connected by a relay that acts as the bottleneck link:
 * <pre>
 *   app: this JVM's sockets    w1: Linux's TCP, CUBIC      w2: Linux's TCP    sink: this JVM's sockets
 *        │ 10.0.0.4                 │ TUN, 10.0.0.2            │ TUN, 10.0.0.3     │ 10.0.0.5
 *      h1: node a, 192.168.39.1 ── relay, .11 and .12 ── h2: node b, 192.168.39.2
 * </pre>
 */
final class NarrowPath implements AutoCloseable {
    /** The TCP implementation of a sender or receiver. */
    enum Stack {
        DUNLIN,
        LINUX
    }

    private static final int PORT = 5001;
    private static final String LINUX_RECEIVER = "10.0.0.3";
    private static final String DUNLIN_RECEIVER = "10.0.0.5";

    /**
     * The socat options for the Linux sender. They select CUBIC regardless of the system default, by
     * setting socket option 13 (TCP_CONGESTION) at level 6 (IPPROTO_TCP).
     */
    private static final String LINUX_OPTIONS = ",setsockopt-string=6:13:cubic,linger=0";

    private final NamespaceLab lab;
    private final OverlayNode a;
    private final OverlayNode b;
    private final Endpoint app;
    private final Endpoint sink;

    /**
     * Builds the test topology.
     *
     * @param lab the network namespace lab that hosts the topology; the caller closes it when the program exits
     */
    NarrowPath(NamespaceLab lab) throws IOException {
        this.lab = lab;
        lab.host("h1", "192.168.39.1/24")
                .host("h2", "192.168.39.2/24")
                .host("relay", "192.168.39.11/24", "192.168.39.12/24");
        a = start("h1", "192.168.39.1");
        b = start("h2", "192.168.39.2");
        var spec = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").plaintext();
        OverlayNetwork onA = a.network(spec);
        OverlayNetwork onB = b.network(spec);
        onA.remote(RemoteSpec.named("w2").address(LINUX_RECEIVER).vtep("192.168.39.11"));
        onA.remote(RemoteSpec.named("sink").address(DUNLIN_RECEIVER).vtep("192.168.39.11"));
        onB.remote(RemoteSpec.named("w1").address("10.0.0.2").vtep("192.168.39.12"));
        onB.remote(RemoteSpec.named("app").address("10.0.0.4").vtep("192.168.39.12"));
        attach(onA, "w1", "10.0.0.2");
        attach(onB, "w2", LINUX_RECEIVER);
        sink = onB.attach(EndpointSpec.named("sink").address(DUNLIN_RECEIVER).sockets());
        app = onA.attach(EndpointSpec.named("app").address("10.0.0.4").sockets());
    }

    private OverlayNode start(String host, String address) throws IOException {
        return namespace(host)
                .call(() -> OverlayNode.start(NodeConfig.named(host).dataPath(address)));
    }

    private void attach(OverlayNetwork network, String workload, String address) throws IOException {
        lab.namespace(workload);
        network.attach(EndpointSpec.named(workload)
                .namespace(lab.path(workload).toString())
                .device("eth0")
                .address(address));
    }

    private NetworkNamespace namespace(String name) {
        return NetworkNamespace.of(lab.path(name));
    }

    /**
     * Starts a relay that connects the two hosts with the given link characteristics. The hosts stay connected until
     * the returned relay is closed.
     */
    LossyRelay link(LossyRelay.Faults faults, LossyRelay.Link link, long seed) throws IOException {
        return LossyRelay.start(
                namespace("relay"),
                vtep("192.168.39.1"),
                vtep("192.168.39.11"),
                vtep("192.168.39.12"),
                vtep("192.168.39.2"),
                faults,
                link,
                seed);
    }

    private static InetSocketAddress vtep(String address) {
        return new InetSocketAddress(address, NodeConfig.VXLAN_PORT);
    }

    ServerSocket listen(Stack receiver) throws IOException {
        return switch (receiver) {
            case DUNLIN -> sink.serverSocketFactory().createServerSocket(PORT);
            case LINUX -> namespace("w2").call(() -> new ServerSocket(PORT));
        };
    }

    /**
     * Starts sending a stream of zeros. Closing the returned handle aborts the connection and discards undelivered
     * data.
     */
    Closeable send(Stack sender, Stack receiver) throws IOException {
        String address = receiver == Stack.LINUX ? LINUX_RECEIVER : DUNLIN_RECEIVER;
        return switch (sender) {
            case DUNLIN -> {
                Socket socket = app.socketFactory().createSocket(InetAddress.getByName(address), PORT);
                socket.setSoLinger(true, 0);
                Thread.ofPlatform().daemon().start(() -> send(socket));
                yield socket;
            }
            case LINUX -> {
                Process socat = lab.start(
                        "w1",
                        "socat",
                        "-u",
                        "-b65536",
                        "FILE:/dev/zero",
                        "TCP4:" + address + ":" + PORT + LINUX_OPTIONS);
                yield () -> socat.destroyForcibly().onExit().join();
            }
        };
    }

    private static void send(Socket socket) {
        var piece = new byte[1 << 16];
        try {
            while (true) {
                socket.getOutputStream().write(piece);
            }
        } catch (IOException e) {
            // The socket is closed when the measurement ends. An earlier failure shows up as zero throughput.
        }
    }

    @Override
    public void close() throws IOException {
        try (b) {
            a.close();
        }
    }
}
