package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.ServicePort;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.platform.Platform;
import io.dunlin.testkit.Program;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * A process in which a network with 20 endpoints takes all it can of one resource, while another network must keep working.
 * It runs in a namespace of its own, and lowers its own limits. The outside servers listen on that namespace's address.
 */
final class GreedyTenant {
    static final String HOST = "192.168.39.1";
    static final String PASSED = "passed";

    private static final int SANDBOXES = 20;
    private static final int DOWNLOAD_BYTES = 4 << 20;
    private static final int TIMEOUT_MILLIS = 20_000;

    private static final int ECHO = 7;
    private static final int SILENT = 9;
    private static final int DISCARD = 10;
    private static final int SOURCE = 19;
    private static final int DNS = 53;
    private static final int PUBLISHED = 8000;

    enum Resource {
        MEMORY("TCP memory"),
        DESCRIPTORS("file descriptors"),
        PUBLISHED_DESCRIPTORS("file descriptors"),
        SOURCE_PORTS("gateway source ports"),
        PORTS_IN_TIME_WAIT("gateway source ports"),
        UDP_FLOWS("gateway UDP flows"),
        DNS_QUERIES("forwarded DNS queries");

        private final String subject;

        Resource(String subject) {
            this.subject = subject;
        }
    }

    private final AtomicLong skew = new AtomicLong();
    private final List<Endpoint> sandboxes = new ArrayList<>();
    private final List<Object> held = new ArrayList<>();
    private final OverlayNode node;
    private final Endpoint quiet;
    private int queries;

    private GreedyTenant(Resource resource) throws IOException {
        var upstream = UpstreamConfig.of(List.of(IpAddress.parse(HOST))).timeout(Duration.ofSeconds(30));
        var config = NodeConfig.named("n1").dataPath(HOST).names(NamesConfig.DEFAULT.upstream(upstream));
        var options = NodeOptions.DEFAULT
                .gateway(GatewayRules.DEFAULT
                        .openHostPort(ECHO)
                        .openHostPort(SILENT)
                        .openHostPort(DISCARD)
                        .openHostPort(SOURCE))
                .bufferLimit(resource == Resource.MEMORY ? 4 << 20 : 64 << 20);
        node = new OverlayNode(config, options, null, Platform.choose(config), () -> System.nanoTime() + skew.get());
        OverlayNetwork greedy =
                node.network(NetworkSpec.named("greedy").vni(4096).subnet("10.0.0.0/24"));
        for (int i = 0; i < SANDBOXES; i++) {
            sandboxes.add(attach(greedy, "10.0.0." + (10 + i)));
        }
        OverlayNetwork other = node.network(NetworkSpec.named("quiet").vni(4097).subnet("10.1.0.0/24"));
        quiet = attach(other, "10.1.0.10");
        held.add(publish(greedy, "10.0.0.", PUBLISHED + 1));
        serve(publish(other, "10.1.0.", PUBLISHED));
    }

    public static void main(String[] arguments) {
        try {
            run(Resource.valueOf(arguments[0]));
            System.out.println(PASSED);
        } catch (IOException | RuntimeException | AssertionError e) {
            e.printStackTrace(System.out);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(Resource resource) throws IOException {
        if (resource == Resource.DESCRIPTORS || resource == Resource.PUBLISHED_DESCRIPTORS) {
            String pid = String.valueOf(ProcessHandle.current().pid());
            Program.run(Duration.ofMinutes(1), List.of("prlimit", "--pid", pid, "--nofile=1024:1024"))
                    .orFail();
        } else if (resource == Resource.SOURCE_PORTS || resource == Resource.PORTS_IN_TIME_WAIT) {
            Files.writeString(Path.of("/proc/sys/net/ipv4/ip_local_port_range"), "40000 40499");
        }
        var tenant = new GreedyTenant(resource);
        tenant.startServers();
        await(() -> tenant.node.health().problems().toString(), () -> tenant.becomesProblem(resource));
        for (int i = 0; i < 3; i++) {
            tenant.takeAll(resource);
            tenant.useQuietNetwork();
        }
    }

    /** Takes more, moves the clock on, and returns whether a problem names the greedy network. */
    private boolean becomesProblem(Resource resource) {
        try {
            takeAll(resource);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        skew.addAndGet(Duration.ofSeconds(2).toNanos());
        return node.health().problems().stream()
                .anyMatch(problem -> problem.subject().equals(resource.subject)
                        && problem.detail().contains("network \"greedy\""));
    }

    private static Endpoint attach(OverlayNetwork network, String address) throws IOException {
        var spec = EndpointSpec.named("e" + address).address(address).sockets();
        return network.attach(spec, EndpointOptions.DEFAULT.gateway());
    }

    /** Publishes a service, and returns its backend's listener. */
    private static ServerSocket publish(OverlayNetwork network, String subnet, int port) throws IOException {
        var _ = network.service(ServiceSpec.named("web").vip(subnet + 80).port(ServicePort.tcp(80)));
        Endpoint web = network.attach(
                EndpointSpec.named("web.1").address(subnet + 3).service("web").sockets());
        ServerSocket listener = web.serverSocketFactory().createServerSocket(80, 4096);
        ServiceNodes.awaitBackends(network, "web.1");
        var _ = network.ports()
                .open(
                        "web",
                        new PublishedPort(IpProtocol.TCP, IpAddress.parse(HOST), port, 80, false, PortOptions.DEFAULT));
        return listener;
    }

    // ------------------------------------------------------------------ the outside

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread.startVirtualThread(() -> {
            try {
                task.run();
            } catch (IOException e) {
                System.out.println("a server has ended: " + e);
            }
        });
    }

    private void startServers() throws IOException {
        held.add(new ServerSocket(SILENT, 4096)); // It never accepts, so its connections need no descriptors.
        held.add(new DatagramSocket(SILENT));
        serve(new ServerSocket(SOURCE, 4096));
        discard(new ServerSocket(DISCARD));
        answer(new DatagramSocket(ECHO));
        answer(new DatagramSocket(DNS));
    }

    private static void serve(ServerSocket listener) {
        var download = new byte[DOWNLOAD_BYTES];
        inBackground(() -> {
            while (true) {
                Socket accepted = listener.accept();
                inBackground(() -> {
                    try (accepted) {
                        accepted.setSendBufferSize(1 << 15);
                        accepted.getOutputStream().write(download);
                    }
                });
            }
        });
    }

    /** Closes each connection after its client has. */
    private static void discard(ServerSocket listener) {
        inBackground(() -> {
            while (true) {
                try (Socket accepted = listener.accept()) {
                    var _ = accepted.getInputStream().readAllBytes();
                }
            }
        });
    }

    /** Echoes datagrams. On the DNS port, it answers only the queries for the domain "quiet". */
    private static void answer(DatagramSocket socket) throws IOException {
        socket.setReceiveBufferSize(1 << 20);
        inBackground(() -> {
            while (true) {
                var packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                if (socket.getLocalPort() == DNS) {
                    var message = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
                    if (!message.getQuestion().getName().toString().endsWith(".quiet.")) {
                        continue;
                    }
                    message.getHeader().setFlag(Flags.QR);
                    message.getHeader().setFlag(Flags.RA);
                    packet.setData(message.toWire());
                }
                socket.send(packet);
            }
        });
    }

    // ------------------------------------------------------------------ the tenants

    private void takeAll(Resource resource) throws IOException {
        switch (resource) {
            case MEMORY -> connectUntilRefused(SOURCE);
            case DESCRIPTORS, SOURCE_PORTS -> connectUntilRefused(SILENT);
            case PORTS_IN_TIME_WAIT -> closeFirstUntilRefused();
            case PUBLISHED_DESCRIPTORS -> connectFromOutside();
            case UDP_FLOWS -> sendFromNewPorts();
            case DNS_QUERIES -> askSilentDomain();
        }
    }

    private void connectUntilRefused(int port) throws IOException {
        for (int i = 0; ; i++) {
            Socket socket = sandboxes.get(i % SANDBOXES).socketFactory().createSocket();
            try {
                socket.connect(new InetSocketAddress(HOST, port), TIMEOUT_MILLIS);
                held.add(socket);
            } catch (SocketException refused) {
                socket.close();
                return;
            }
        }
    }

    private void closeFirstUntilRefused() throws IOException {
        for (int i = 0; ; i++) {
            try {
                closeFirst(sandboxes.get(i % SANDBOXES));
            } catch (SocketException refused) {
                return;
            }
        }
    }

    private static void closeFirst(Endpoint client) throws IOException {
        try (Socket socket = client.socketFactory().createSocket(HOST, DISCARD)) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** Opens more connections to the greedy network's port than the process has descriptors, from two other processes. */
    private void connectFromOutside() throws IOException {
        String script = "for i in {1..700}; do exec {fd}<>/dev/tcp/%s/%d; done; read".formatted(HOST, PUBLISHED + 1);
        while (held.stream().filter(Process.class::isInstance).count() < 2) {
            held.add(new ProcessBuilder("bash", "-c", script).start()); // It ends when this process does.
        }
        // The clock must not run ahead of the port, which refuses only once its share is used up, and only when its
        // worker wakes up.
        await(() -> Objects.requireNonNull(new File("/proc/self/fd").list()).length > 1024 * 49 / 64);
        var _ = exchange(new byte[1], HOST, ECHO);
    }

    private void sendFromNewPorts() throws IOException {
        for (Endpoint sandbox : sandboxes) {
            for (int i = 0; i < 1100; i++) {
                try (var socket = sandbox.socketHost().datagramSocket(10_000 + i)) {
                    socket.send(new byte[1], new InetSocketAddress(HOST, SILENT));
                }
            }
        }
    }

    private void askSilentDomain() throws IOException {
        for (Endpoint sandbox : sandboxes) {
            try (var socket = sandbox.socketHost().datagramSocket(0)) {
                for (int i = 0; i < 60; i++) {
                    socket.send(query("greedy"), new InetSocketAddress("10.0.0.1", DNS));
                }
            }
        }
    }

    private byte[] query(String domain) throws IOException {
        var name = Name.fromString("q" + queries++ + "." + domain + ".");
        return Message.newQuery(Record.newRecord(name, Type.A, DClass.IN)).toWire();
    }

    private void useQuietNetwork() throws IOException {
        for (int i = 0; i < 5; i++) {
            held.add(quiet.socketFactory().createSocket(HOST, SILENT));
            closeFirst(quiet);
            assertThat(exchange(new byte[3000], HOST, ECHO)).isNotEmpty();
            assertThat(new Message(exchange(query("quiet"), "10.1.0.1", DNS)).getRcode())
                    .isEqualTo(Rcode.NOERROR);
        }
        download(quiet.socketFactory().createSocket(HOST, SOURCE));
        download(quiet.socketFactory().createSocket("10.1.0.80", 80));
        download(new Socket(HOST, PUBLISHED));
    }

    private byte[] exchange(byte[] request, String host, int port) throws IOException {
        try (var socket = quiet.socketHost().datagramSocket(0)) {
            socket.send(request, new InetSocketAddress(host, port));
            return socket.receive(Duration.ofMillis(TIMEOUT_MILLIS)).toBytes();
        }
    }

    private static void download(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            assertThat(socket.getInputStream().readAllBytes().length).isEqualTo(DOWNLOAD_BYTES);
        }
    }
}
