package io.dunlin.node;

import static io.dunlin.node.LoopbackNodes.carries;
import static io.dunlin.node.LoopbackNodes.read;
import static io.dunlin.node.packet.capture.Pcapng.hex;
import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.node.packet.capture.Pcapng;
import io.dunlin.node.packet.path.Associations;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Program;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Captures packets on one of two {@link LoopbackNodes} that share an encrypted network. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PacketCaptureTest {
    private final LoopbackNodes loopback = new LoopbackNodes();
    private OverlayNode west;
    private OverlayNode east;
    private OverlayNetwork onWest;
    private OverlayNetwork onEast;

    @BeforeEach
    void start() throws IOException {
        west = OverlayNode.start(loopback.config("west", "127.0.207.1"));
        east = OverlayNode.start(loopback.config("east", "127.0.207.2"));
        var spec = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").encrypted();
        onWest = west.network(spec);
        onEast = east.network(spec);
        onWest.remote(RemoteSpec.named("db").address("10.0.0.3").vtep("127.0.207.2"));
        onEast.remote(RemoteSpec.named("web").address("10.0.0.2").vtep("127.0.207.1"));
        west.associate(Associations.with("127.0.207.2", 0x8000_0011, 0x8000_0022));
        east.associate(Associations.with("127.0.207.1", 0x8000_0022, 0x8000_0011));
    }

    @AfterEach
    void stop() throws IOException {
        west.close();
        east.close();
    }

    @Test
    void aCaptureHasTheUnencryptedPacketsOfBothDirections() throws Exception {
        Endpoint web = attach(onWest, "web", "10.0.0.2");
        Endpoint db = attach(onEast, "db", "10.0.0.3");
        carries(web, db, 1);
        try (PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT)) {
            carries(web, db, 2);
            carries(db, web, 3);
            capture.stop();
            carries(web, db, 4);

            Pcapng file = Pcapng.parse(capture.readAllBytes());

            assertThat(file.places()).containsExactly("web out", "web in");
            assertThat(file.contents())
                    .containsExactly(hex(udp("10.0.0.2", "10.0.0.3", 2)), hex(udp("10.0.0.3", "10.0.0.2", 3)));
            assertThat(capture.packets()).isEqualTo(2);
            assertThat(capture.dropped()).isZero();
        }
    }

    @Test
    void aCaptureFollowsEndpointsThatComeAndGo() throws Exception {
        Endpoint web = attach(onWest, "web", "10.0.0.2");
        try (PacketCapture all = onWest.capture(CaptureOptions.DEFAULT);
                PacketCapture one = onWest.capture(CaptureOptions.DEFAULT.endpoint("WEB"))) {
            Endpoint cache = attach(onWest, "cache", "10.0.0.4");
            carries(cache, web, 1);
            web.close();
            carries(attach(onWest, "web", "10.0.0.5"), cache, 2);
            onWest.close();

            assertThat(Pcapng.parse(all.readAllBytes()).places())
                    .containsExactly("cache out", "web in", "web out", "cache in");
            Pcapng file = Pcapng.parse(one.readAllBytes());
            assertThat(file.places()).containsExactly("web in", "web out");
            assertThat(file.interfaces()).containsExactly("web");
        }
    }

    @Test
    void eachMemberOfAGroupHasItsCopy() throws Exception {
        var early = onWest.capture(CaptureOptions.DEFAULT); // The tap is older than the multicast stage.
        OverlayNetwork network = west.network(
                NetworkSpec.named("groups").vni(4097).subnet("10.0.1.0/24"), NetworkOptions.DEFAULT.multicast());
        Endpoint sender = attach(network, "sender", "10.0.1.2");
        Endpoint member = attach(network, "member", "10.0.1.3");
        attach(network, "other", "10.0.1.4");
        member.groups().join(IpAddress.parse("239.1.2.3"));
        try (early;
                PacketCapture capture = network.capture(CaptureOptions.DEFAULT)) {
            byte[] packet = udp("10.0.1.2", "239.1.2.3", 1);
            sender.packets().write(ByteBuffer.wrap(packet));
            read(member);
            capture.stop();

            assertThat(Pcapng.parse(capture.readAllBytes()).packets())
                    .filteredOn(each -> each.hex().equals(hex(packet)))
                    .extracting(Pcapng.Packet::place)
                    .containsExactly("sender out", "member in");
        }
    }

    @Test
    void aCaptureThatNobodyReadsDoesNotHoldUpTraffic() throws Exception {
        Endpoint web = attach(onWest, "web", "10.0.0.2");
        Endpoint cache = attach(onWest, "cache", "10.0.0.4");
        byte[] packet = Ipv4Packet.of("10.0.0.2", "10.0.0.4")
                .carrying(Transport.udp(1, 2, payload(1300)))
                .bytes();
        try (PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT)) {
            for (int round = 0; round < 40; round++) {
                for (int i = 0; i < 100; i++) {
                    assertThat(web.packets().write(ByteBuffer.wrap(packet))).isTrue();
                }
                for (int i = 0; i < 100; i++) {
                    read(cache);
                }
            }
            capture.stop();

            assertThat(capture.dropped()).isPositive();
            assertThat(Pcapng.parse(capture.readAllBytes()).packets()).hasSize((int) (8_000 - capture.dropped()));
        }
    }

    @Test
    void closingOrInterruptingEndsABlockedRead() throws Exception {
        PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT);
        var interrupted = new FutureTask<>(capture::readAllBytes);
        blockIn(interrupted).interrupt();
        assertThatThrownBy(interrupted::get).hasCauseInstanceOf(InterruptedIOException.class);

        var closed = new FutureTask<>(capture::readAllBytes);
        blockIn(closed);
        capture.close();
        assertThatThrownBy(closed::get).hasRootCauseMessage("the capture is closed");
    }

    @Test
    void aCaptureCanBeReadAndClosedAfterItsNode() throws Exception {
        Endpoint web = attach(onWest, "web", "10.0.0.2");
        try (PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT)) {
            carries(web, attach(onEast, "db", "10.0.0.3"), 1);
            west.close();

            assertThat(Pcapng.parse(capture.readAllBytes()).places()).containsExactly("web out");
        }
        assertThatThrownBy(() -> onWest.capture(CaptureOptions.DEFAULT)).hasMessage("network \"backend\" is closed");
    }

    @Test
    void invalidOptionsAreRejected() throws IOException {
        attach(onWest, "web", "10.0.0.2");

        assertThatThrownBy(() -> onWest.capture(CaptureOptions.DEFAULT.endpoint("db")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("endpoint \"db\" is not attached to network \"backend\" on node \"west\" (attached: web):"
                        + " capture on the node that has it");
        assertThatThrownBy(() -> CaptureOptions.DEFAULT.snapLength(65_536)).hasMessageContaining("1 to 65535");
        assertThatThrownBy(() -> CaptureOptions.DEFAULT.maxPackets(0)).hasMessageContaining("1 or more");
    }

    @Test
    void tsharkReassemblesABulkTransferBetweenSockets(@TempDir Path directory) throws Exception {
        assumeTrue(Program.isInstalled("tshark"), "tshark is not installed");
        Endpoint web =
                onWest.attach(EndpointSpec.named("web").address("10.0.0.2").sockets());
        Endpoint db = onEast.attach(EndpointSpec.named("db").address("10.0.0.3").sockets());
        byte[] data = payload(300_000);
        Path file = directory.resolve("web.pcapng");
        try (PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT);
                var listener = db.serverSocketFactory().createServerSocket(7000);
                Socket client = web.socketFactory()
                        .createSocket(IpAddress.parse("10.0.0.3").toInetAddress(), 7000);
                Socket server = listener.accept()) {
            transfer(client, server, data);
            transfer(server, client, data);
            capture.stop();
            Files.copy(capture, file);
        }

        String wrong = "_ws.malformed || ip.checksum.status != 1 || tcp.checksum.status != 1 || frame.len > 1408";
        assertThat(tshark(file, "-Y", wrong)).isEmpty();
        for (String direction : List.of("1", "2")) {
            String filter = "frame.interface_name == \"web\" && frame.packet_flags_direction == " + direction;
            // Each segment is placed by its sequence number, so a retransmission changes nothing.
            List<String> segments = tshark(
                    file, "-Y", filter + " && tcp.len > 0", "-T", "fields", "-e", "tcp.seq", "-e", "tcp.payload");
            byte[] stream = new byte[data.length];
            for (String segment : segments) {
                String[] fields = segment.split("\t", -1);
                ByteBuffer.wrap(stream)
                        .put(Integer.parseInt(fields[0]) - 1, HexFormat.of().parseHex(fields[1]));
            }
            assertThat(stream).isEqualTo(data);
        }
    }

    @Test
    void tcpdumpReadsACaptureOfTwoEndpoints(@TempDir Path directory) throws Exception {
        assumeTrue(Program.isInstalled("tcpdump"), "tcpdump is not installed");
        Endpoint web =
                onWest.attach(EndpointSpec.named("web").address("10.0.0.2").sockets());
        Endpoint cache =
                onWest.attach(EndpointSpec.named("cache").address("10.0.0.9").sockets());
        Path file = directory.resolve("both.pcapng");
        try (PacketCapture capture = onWest.capture(CaptureOptions.DEFAULT.maxPackets(4));
                var listener = cache.serverSocketFactory().createServerSocket(7000)) {
            web.socketFactory()
                    .createSocket(IpAddress.parse("10.0.0.9").toInetAddress(), listener.getLocalPort())
                    .close();
            Files.copy(capture, file);
        }

        // The shell opens the file, because a confined tcpdump may read only files with certain names.
        var command = List.of("sh", "-c", "tcpdump -n -r - <\"$0\"", file.toString());
        assertThat(Program.run(Duration.ofSeconds(60), command)
                        .orFail()
                        .output()
                        .lines())
                .filteredOn(line -> line.contains("10.0.0.9.7000"))
                .hasSize(4);
    }

    private static void transfer(Socket from, Socket to, byte[] data) throws Exception {
        var received = new FutureTask<>(() -> to.getInputStream().readNBytes(data.length));
        Thread.ofVirtual().start(received);
        from.getOutputStream().write(data);
        assertThat(received.get()).isEqualTo(data);
    }

    private static List<String> tshark(Path file, String... arguments) {
        var command = new ArrayList<>(List.of("tshark", "-n", "-r", file.toString()));
        command.addAll(List.of("-o", "ip.check_checksum:TRUE", "-o", "tcp.check_checksum:TRUE"));
        command.addAll(List.of(arguments));
        return Program.run(Duration.ofSeconds(60), command)
                .orFail()
                .output()
                .lines()
                .filter(line -> !line.startsWith("Running as user"))
                .toList();
    }

    private static Thread blockIn(Runnable task) {
        Thread thread = Thread.ofPlatform().start(task);
        await(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return thread;
    }

    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).inMemory());
    }

    private static byte[] udp(String from, String to, int port) {
        return Ipv4Packet.of(from, to)
                .carrying(Transport.udp(1, port, payload(100)))
                .bytes();
    }
}
