package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that tshark decrypts an encrypted network across a key rotation, using the output of {@code overlay-node keys
 * wireshark}. The two nodes run on loopback, port 4500, with in-memory endpoints.
 */
@Timeout(120)
@Tag("slow")
class ShownKeysLiveTest {
    private static final Duration THIRTY_SECONDS = Duration.ofSeconds(30);
    private static final String A = "127.0.39.1";
    private static final String B = "127.0.39.2";
    private static final int PACKETS = 10;
    private static final String END_MARKER = "the-end";
    private static final NetworkSpec SECRET =
            NetworkSpec.named("secret").vni(4096).subnet("10.0.0.0/24").encrypted();

    /** The default key configuration with shorter delays. */
    private static final KeysConfig KEYS = new KeysConfig(
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1)), null);

    @TempDir
    private Path directory;

    private static OverlayNode start(String name, String address, String... seeds) throws IOException {
        var gossip = GossipConfig.named(name)
                .listen(address)
                .profile(Profile.local())
                .encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8)))
                .join(seeds);
        return OverlayNode.start(NodeConfig.named(name)
                .dataPath(address)
                .port(4500)
                .gossip(gossip)
                .keys(KEYS));
    }

    private String keys(String what, Path node, String... more) {
        var command = new ArrayList<>(List.of("keys", what, "--control", node.toString()));
        command.addAll(List.of(more));
        var out = new StringWriter();
        var err = new StringWriter();
        assertThat(Main.run(new PrintWriter(out, true), new PrintWriter(err, true), command.toArray(String[]::new)))
                .as(err::toString)
                .isZero();
        return out.toString();
    }

    private boolean isSettled(Path node, long epoch) {
        try {
            JsonNode keys = JsonMapper.builder().build().readTree(keys("ls", node, "--json"));
            return keys.path("epoch").asLong() == epoch
                    && keys.path("peers").asInt() == 1
                    && keys.path("waitingFor").isEmpty();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String transfer(Endpoint from, Endpoint to, String text) throws InterruptedException {
        byte[] packet = Ipv4Packet.of(
                        from.spec().addresses().getFirst().toString(),
                        to.spec().addresses().getFirst().toString())
                .carrying(Transport.udp(40_001, 40_002, text.getBytes(US_ASCII)))
                .bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
        assertThat(to.packets().read(ByteBuffer.allocate(2048), THIRTY_SECONDS))
                .as(text)
                .isEqualTo(packet.length);
        return HexFormat.of().formatHex(text.getBytes(US_ASCII));
    }

    @Test
    void tsharkDecryptsANetworkAcrossAKeyRotation() throws Exception {
        NamespaceLab.obstacle("tcpdump", "tshark").ifPresent(reason -> assumeTrue(false, reason));
        Path onA = directory.resolve("a.sock");
        Path onB = directory.resolve("b.sock");
        Path capture = directory.resolve("underlay.pcap");
        var lines = new LinkedHashSet<String>();
        var carried = new ArrayList<String>();
        try (var a = start("a", A);
                var b = start("b", B, A);
                var _ = StandaloneControl.serve(a, new ReconcileLoop(Supervisor.standalone()), true, onA);
                var _ = StandaloneControl.serve(b, new ReconcileLoop(Supervisor.standalone()), false, onB)) {
            Endpoint atA = a.network(SECRET)
                    .attach(EndpointSpec.named("ea").address("10.0.0.2").inMemory());
            Endpoint atB = b.network(SECRET)
                    .attach(EndpointSpec.named("eb").address("10.0.0.3").inMemory());
            await(() -> a.cluster().orElseThrow().endpoints() == 1
                    && b.cluster().orElseThrow().endpoints() == 1);
            Process tcpdump = new ProcessBuilder(
                            "tcpdump",
                            "-Z",
                            "root",
                            "-U",
                            "-i",
                            "lo",
                            "-w",
                            capture.toString(),
                            "udp and net 127.0.39.0/24")
                    .redirectErrorStream(true)
                    .start();
            try {
                assertThat(tcpdump.inputReader().lines().anyMatch(line -> line.contains("listening on")))
                        .isTrue();
                for (int epoch = 1; epoch <= 2; epoch++) {
                    int now = epoch;
                    await(() -> isSettled(onA, now) && isSettled(onB, now));
                    keys("wireshark", onA).lines().forEach(lines::add);
                    for (int i = 0; i < PACKETS; i++) {
                        carried.add(transfer(atA, atB, "a%d.%d".formatted(epoch, i)));
                        carried.add(transfer(atB, atA, "b%d.%d".formatted(epoch, i)));
                    }
                    if (epoch == 1) {
                        assertThat(keys("rotate", onB)).contains("epoch 1");
                    }
                }
                sendMarker(END_MARKER);
                await(() -> containsEndMarker(capture));
            } finally {
                tcpdump.destroy();
                tcpdump.onExit().join();
            }
        }
        assertThat(lines).as("the keys of both directions in both epochs").hasSizeBetween(4, 6);
        assertThat(tshark(capture, lines)).containsExactlyElementsOf(carried);
    }

    /** Sends a cleartext datagram to the discard port, as a marker in the capture. */
    private static void sendMarker(String text) throws IOException {
        try (var socket = new DatagramSocket(new InetSocketAddress(A, 0))) {
            byte[] bytes = text.getBytes(US_ASCII);
            socket.send(new DatagramPacket(bytes, bytes.length, new InetSocketAddress(B, 9)));
        }
    }

    private static boolean containsEndMarker(Path capture) {
        try {
            return new String(Files.readAllBytes(capture), US_ASCII).contains(END_MARKER);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Returns the decrypted payload of each ESP packet in hexadecimal, or an empty line for a packet that cannot be
     * decrypted.
     */
    private static List<String> tshark(Path capture, Iterable<String> lines) {
        var command =
                new ArrayList<>(List.of("tshark", "-r", capture.toString(), "-o", "esp.enable_encryption_decode:TRUE"));
        for (String line : lines) {
            command.add("-o");
            command.add("uat:esp_sa:" + line);
        }
        // Data path probes are unencrypted VXLAN, and on this port tshark interprets their first word as an SPI.
        command.addAll(List.of("-Y", "esp.spi != 0x08000000", "-T", "fields", "-e", "data.data"));
        return Program.run(Duration.ofMinutes(1), command)
                .orFail()
                .output()
                .lines()
                .filter(line -> !line.startsWith("Running as user")) // tshark's warning when run as root
                .toList();
    }
}
