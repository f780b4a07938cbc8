package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rate limits, egress rules and final counters with real sockets. The second host also serves as the outside. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before each test
class TenantLimitsNamespaceTest {
    private static final NetworkSpec JOB = NetworkSpec.named("job").vni(4096).subnet("10.0.0.0/24");
    private static final String HOST = "192.168.39.1";
    private static final String OTHER_HOST = "192.168.39.2";
    private static final long RATE = 20_000_000;
    private static final int PORT = 7000;
    private static final int TIMEOUT_MILLIS = 20_000;

    /** The stream's bytes count up to this prime, so that a misplaced segment shows. */
    private static final int PERIOD = 251;

    private Hosts hosts;
    private NamespaceLab lab;

    @BeforeEach
    void createHosts() {
        Hosts.assumePossible();
        hosts = new Hosts(1500);
        lab = hosts.lab().host("h1", HOST + "/24").host("h2", OTHER_HOST + "/24");
    }

    @AfterEach
    void removeHosts() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private Endpoint attach(OverlayNetwork network, String name, String address, EndpointOptions options)
            throws IOException {
        lab.namespace(name);
        return network.attach(
                EndpointSpec.named(name).namespace(lab.path(name).toString()).address(address), options);
    }

    private static RemoteSpec remote(String address, String vtep) {
        return new RemoteSpec("remote", List.of(IpAddress.parse(address)), IpAddress.parse(vtep), null);
    }

    private <T> T in(String namespace, Callable<T> code) throws IOException {
        return NetworkNamespace.of(lab.path(namespace)).call(code);
    }

    private Socket connect(String namespace, String address, int port) throws IOException {
        Socket socket = in(namespace, () -> SocketChannel.open().socket());
        socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
        return socket;
    }

    @ParameterizedTest
    @CsvSource({
        "true, remote, true, 1, 1", "false, remote, true, 1, 1", "true, remote, false, 1, 1",
                "false, remote, false, 1, 1",
        "true, local, true, 2, 4", "false, local, true, 2, 4", "true, outside, true, 1, 1",
                "false, outside, true, 1, 1",
        "false, sockets, true, 2, 1", "true, sockets, true, 2, 1"
    })
    void tcpGetsItsRate(boolean isSending, String peer, boolean offloads, int workers, int streams) throws Exception {
        OverlayNode node = hosts.start(
                "h1", NodeConfig.named("a").dataPath(HOST).offloads(offloads).workers(workers));
        OverlayNetwork network = node.network(JOB);
        EndpointOptions limits =
                isSending ? EndpointOptions.DEFAULT.sendRate(RATE) : EndpointOptions.DEFAULT.receiveRate(RATE);
        Endpoint limited = peer.equals("sockets")
                ? network.attach(EndpointSpec.named("box").address("10.0.0.2").sockets(), limits)
                : attach(network, "box", "10.0.0.2", limits.gateway());
        boolean isOutside = peer.equals("outside");
        if (peer.equals("remote")) {
            OverlayNetwork other = hosts.start(
                            "h2", NodeConfig.named("b").dataPath(OTHER_HOST).offloads(offloads))
                    .network(JOB);
            attach(other, "peer", "10.0.0.3", EndpointOptions.DEFAULT);
            other.remote(remote("10.0.0.2", HOST));
            network.remote(remote("10.0.0.3", OTHER_HOST));
        } else if (!isOutside) {
            attach(network, "peer", "10.0.0.3", EndpointOptions.DEFAULT);
        }

        long start = System.nanoTime();
        var received = new AtomicLong();
        var sockets = new ArrayList<Socket>();
        try (var threads = Executors.newCachedThreadPool();
                var server = in(isOutside ? "h2" : "peer", () -> new ServerSocket(PORT))) {
            try {
                var readers = new ArrayList<Future<?>>();
                for (int i = 0; i < streams; i++) {
                    Socket own = peer.equals("sockets")
                            ? limited.socketFactory().createSocket("10.0.0.3", PORT)
                            : connect("box", isOutside ? OTHER_HOST : "10.0.0.3", PORT);
                    sockets.add(own);
                    Socket far = server.accept();
                    sockets.add(far);
                    var _ = threads.submit(() -> write(isSending ? own : far));
                    readers.add(threads.submit(() -> read(isSending ? far : own, received)));
                }
                assertThat(steadyMegabits(received, readers)).isGreaterThanOrEqualTo(17);
                // A later interval may also count what a delayed reader has left in its socket.
                assertThat(megabits(received.get(), start)).isLessThanOrEqualTo(21);
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
        }

        limited.close();
        Traffic traffic = limited.traffic();
        long total = isSending ? traffic.sentBytes() : traffic.receivedBytes();
        assertThat(total).isBetween(received.get(), received.get() * 5 / 4);
        assertThat(isSending ? traffic.outsideSentBytes() : traffic.outsideReceivedBytes())
                .isCloseTo(isOutside ? total : 0, Offset.offset(1_000L));
    }

    /** Measures for three seconds. A busy machine can lower the rate, so a low result is measured again. */
    private static double steadyMegabits(AtomicLong received, List<Future<?>> readers) {
        Await.await(() -> received.get() > RATE / Byte.SIZE / 2);
        double rate = 0;
        for (int attempt = 0; attempt < 4 && rate < 17; attempt++) {
            long start = System.nanoTime();
            long before = received.get();
            assertThatThrownBy(() -> readers.getFirst().get(3, TimeUnit.SECONDS))
                    .isInstanceOf(TimeoutException.class);
            rate = megabits(received.get() - before, start);
        }
        assertThat(readers).noneMatch(Future::isDone);
        return rate;
    }

    private static double megabits(long bytes, long sinceNanos) {
        return bytes * 8e3 / (System.nanoTime() - sinceNanos);
    }

    private static boolean write(Socket socket) throws IOException {
        var data = new byte[PERIOD * 256];
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) (i % PERIOD);
        }
        while (!socket.isClosed()) {
            socket.getOutputStream().write(data);
        }
        return true;
    }

    private static boolean read(Socket socket, AtomicLong received) throws IOException {
        var data = new byte[65_536];
        long position = 0;
        for (int count; (count = socket.getInputStream().read(data)) > 0; received.addAndGet(count)) {
            for (int i = 0; i < count; i++) {
                if (data[i] != (byte) (position++ % PERIOD)) {
                    throw new IOException("wrong byte at " + position);
                }
            }
        }
        return true;
    }

    private static List<Cidr> ranges(String... texts) {
        return Stream.of(texts).map(Cidr::parse).toList();
    }

    @Test
    void aNetworkAndAnEndpointOnlyNarrowTheNodesRules() throws Exception {
        List<String> targets = List.of("192.168.39.11", "192.168.39.12", "192.168.39.13", "192.168.39.14", HOST);
        targets.subList(0, 4)
                .forEach(each -> lab.ip("h2", "address", "add", each + "/24", "dev", NamespaceLab.UNDERLAY));
        GatewayRules withHost = GatewayRules.DEFAULT.openHostPort(PORT);
        OverlayNode node = hosts.start(
                "h1",
                NodeConfig.named("a").dataPath(HOST),
                NodeOptions.DEFAULT.gateway(withHost.deny(ranges("192.168.39.11/32"))));
        OverlayNetwork job =
                node.network(JOB, NetworkOptions.DEFAULT.egress(withHost.deny(ranges("192.168.39.12/32"))));
        EndpointOptions gateway = EndpointOptions.DEFAULT.gateway();
        attach(job, "plain", "10.0.0.2", gateway);
        attach(
                job,
                "narrow",
                "10.0.0.3",
                gateway.egress(GatewayRules.DEFAULT.allow(
                        ranges("192.168.39.11/32", "192.168.39.12/32", "192.168.39.13/32", HOST + "/32"))));
        attach(
                node.network(NetworkSpec.named("other").vni(4097).subnet("10.0.0.0/24")),
                "neighbor",
                "10.0.0.2",
                gateway.egress(withHost.openHostPort(PORT + 1)));

        try (var _ = in("h2", () -> new ServerSocket(PORT));
                var _ = in("h1", () -> new ServerSocket(PORT));
                var _ = in("h1", () -> new ServerSocket(PORT + 1))) {
            assertThat(targets)
                    .filteredOn(each -> connects("plain", each, PORT))
                    .isEqualTo(targets.subList(2, 5));
            assertThat(targets)
                    .filteredOn(each -> connects("narrow", each, PORT))
                    .containsExactly("192.168.39.13");
            assertThat(targets)
                    .filteredOn(each -> connects("neighbor", each, PORT))
                    .isEqualTo(targets.subList(1, 5));
            assertThat(connects("neighbor", HOST, PORT + 1)).isFalse();
        }

        try (var server = in("h2", () -> new DatagramSocket(PORT));
                var client = in("narrow", DatagramSocket::new)) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            for (int i : new int[] {0, 1, 3, 2}) {
                client.send(new DatagramPacket(new byte[] {(byte) i}, 1, new InetSocketAddress(targets.get(i), PORT)));
            }
            var first = new DatagramPacket(new byte[1], 1);
            server.receive(first);
            assertThat(first.getData()).containsExactly(2);
        }
    }

    private boolean connects(String workload, String address, int port) {
        try (var socket = in(workload, () -> SocketChannel.open().socket())) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return true;
        } catch (ConnectException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aClientOfAPublishedPortIsOutsideAndIsCountedOnce() throws Exception {
        OverlayNetwork network =
                hosts.start("h1", NodeConfig.named("a").dataPath(HOST)).network(JOB);
        network.service(ServiceSpec.named("web"));
        Endpoint backend = attach(network, "box", "10.0.0.20", EndpointOptions.DEFAULT.gateway());
        network.services().assign("box", List.of("web"));
        network.ports().open("web", PublishedPort.parse(PORT + ":" + PORT).getFirst());

        try (var server = in("box", () -> new ServerSocket(PORT));
                var client = connect("h2", HOST, PORT);
                var accepted = server.accept()) {
            client.getOutputStream().write(new byte[10_000]);
            accepted.getOutputStream().write(accepted.getInputStream().readNBytes(10_000));
            assertThat(client.getInputStream().readNBytes(10_000)).hasSize(10_000);
        }
        network.close();

        assertThat(network.traffic()).isEqualTo(backend.traffic());
        assertThat(backend.traffic().outsideSentBytes())
                .isGreaterThan(10_000)
                .isEqualTo(backend.traffic().sentBytes());
        assertThat(backend.traffic().outsideReceivedBytes()).isGreaterThan(10_000);
    }

    @Test
    void aPortOfAnotherNetworkIsNamed() throws IOException {
        OverlayNode node = hosts.start("h1", NodeConfig.named("a").dataPath(HOST));
        PublishedPort port = PublishedPort.parse(PORT + ":" + PORT).getFirst();
        OverlayNetwork first = node.network(JOB);
        OverlayNetwork second =
                node.network(NetworkSpec.named("other").vni(4097).subnet("10.0.1.0/24"));
        first.service(ServiceSpec.named("web"));
        second.service(ServiceSpec.named("web"));
        first.attach(EndpointSpec.named("web-1").service("web").inMemory());
        first.ports().open("web", port);

        assertThatThrownBy(() -> second.ports().open("web", port))
                .hasMessageContaining("this node also publishes the port for service \"web\" of network \"job\"");
    }
}
