package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.packet.path.Associations;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends bulk data from node A to node B, whose host receives each datagram separately, as a pod does. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test calls start or connect first.
class BulkLinksNamespaceTest {
    private static final NetworkSpec BACKEND = NetworkSpec.named("backend")
            .vni(7)
            .subnet("10.0.0.0/24")
            .subnet("fd00::/64")
            .encrypted();
    private static final int A_TO_B = 0x8000_0011;
    private static final int B_TO_A = 0x8000_0022;
    private static final String SECRET = "SECRETSECRET";
    private static final int BLOCK = 1 << 20;

    private final Random random = new Random(1);
    private NodeConfig.SocketKind kindOfA = NodeConfig.SocketKind.LINUX;
    private NodeConfig.SocketKind kindOfB = NodeConfig.SocketKind.LINUX;
    private Hosts hosts;
    private OverlayNode a;
    private OverlayNode b;
    private OverlayNetwork onA;
    private OverlayNetwork onB;
    private OutboundSa sending;
    private Socket client;
    private Socket server;
    private long sent;

    private void start(String prefix, int bits) throws IOException {
        Hosts.assumePossible("ethtool", "nft", "socat", "tcpdump");
        hosts = new Hosts(1500);
        hosts.lab().host("h1", prefix + "1/" + bits).host("h2", prefix + "2/" + bits);
        hosts.lab()
                .run("h1", "ethtool", "-K", NamespaceLab.UNDERLAY, "tx-udp-segmentation", "off")
                .orFail();
        a = hosts.start(
                "h1",
                NodeConfig.named("a")
                        .dataPath(prefix + 1)
                        .socket(kindOfA)
                        .underlayMtu(1500)
                        .workers(1));
        b = hosts.start(
                "h2",
                NodeConfig.named("b")
                        .dataPath(prefix + 2)
                        .socket(kindOfB)
                        .underlayMtu(1500)
                        .workers(1));
        onA = a.network(BACKEND);
        onB = b.network(BACKEND);
        onA.remote(RemoteSpec.named("w2").address("10.0.0.3").address("fd00::3").vtep(prefix + 2));
        onB.remote(RemoteSpec.named("w1").address("10.0.0.2").address("fd00::2").vtep(prefix + 1));
        sending = associate(a, b.dataPath(), A_TO_B, B_TO_A);
        var _ = associate(b, a.dataPath(), B_TO_A, A_TO_B);
    }

    private static OutboundSa associate(OverlayNode node, IpAddress peer, int out, int in) throws IOException {
        OutboundSa outbound = Associations.outbound(out);
        var inbound = new InboundSa(new Spi(in), Associations.key(in), true, true, 524_224);
        node.associate(new SecurityAssociations(
                List.of(new SecurityAssociations.Outbound(peer, 0, outbound)),
                List.of(new SecurityAssociations.Inbound(peer, inbound))));
        return outbound;
    }

    private void connect() throws IOException {
        start("192.168.39.", 24);
        Endpoint from = onA.attach(
                EndpointSpec.named("w1").address("10.0.0.2").address("fd00::2").sockets());
        Endpoint to = onB.attach(
                EndpointSpec.named("w2").address("10.0.0.3").address("fd00::3").sockets());
        try (ServerSocket listener = to.serverSocketFactory().createServerSocket(80)) {
            client = from.socketFactory().createSocket("10.0.0.3", 80);
            server = listener.accept();
            server.setSoTimeout(60_000);
        }
    }

    @AfterEach
    void stop() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private void sendUntil(BooleanSupplier condition) throws Exception {
        var block = new byte[BLOCK];
        while (!condition.getAsBoolean()) {
            assertThat(sent).as("%s", b.bottlenecks()).isLessThan(8_000L * BLOCK);
            random.nextBytes(block);
            System.arraycopy(SECRET.getBytes(StandardCharsets.US_ASCII), 0, block, 100, SECRET.length());
            var reading = new FutureTask<>(() -> server.getInputStream().readNBytes(BLOCK));
            Thread.ofPlatform().daemon().start(reading);
            client.getOutputStream().write(block);
            assertThat(Arrays.mismatch(reading.get(), block)).isEqualTo(-1);
            sent += BLOCK;
        }
    }

    private long packetsFromLinks() {
        return b.stats().counters().getOrDefault(Counter.LINK_RECEIVED_PACKETS, 0L);
    }

    private void sendOverLink() throws Exception {
        long before = packetsFromLinks();
        sendUntil(() -> packetsFromLinks() > before + 200);
    }

    private void blockTcp(String verdict) {
        String chain = "add table inet t; add chain inet t i { type filter hook input priority 0; }; ";
        hosts.lab()
                .run("h2", "nft", chain + "add rule inet t i meta l4proto tcp " + verdict)
                .orFail();
    }

    @Test
    void largePacketsAreEncryptedAndCountTowardTheLimitOfTheKey(@TempDir Path directory) throws Exception {
        connect();
        Path file = directory.resolve("link.pcap");
        Process tcpdump = hosts.capture("h2", file, "tcp");
        sendUntil(() -> file.toFile().length() > 10 * BLOCK);
        tcpdump.destroy();
        tcpdump.waitFor();

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET))
                .isFalse();
        assertThat(sending.used()).isGreaterThan(sent / 1500);
        assertThat(a.stats().counters().get(Counter.ESP_SEALED)).isLessThan(sending.used());
        assertThat(b.stats().drops()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop", "reject with tcp reset"})
    void aConnectionOutlivesItsLinkAndGetsAnother(String verdict) throws Exception {
        connect();
        sendOverLink();
        blockTcp(verdict);
        sendUntil(() -> b.bottlenecks().stream().anyMatch(line -> line.contains("TCP port 4789")));
        hosts.lab().run("h2", "nft", "delete table inet t").orFail();
        sendOverLink();
    }

    @ParameterizedTest
    @CsvSource({"PORTABLE, PORTABLE", "PORTABLE, LINUX", "LINUX, PORTABLE"})
    void aNodeWithThePortableSocketHasLinksAndOutlivesThem(NodeConfig.SocketKind from, NodeConfig.SocketKind to)
            throws Exception {
        kindOfA = from;
        kindOfB = to;
        connect();
        sendOverLink();
        blockTcp("drop");
        long target = sent + 20L * BLOCK;
        sendUntil(() -> sent >= target);
    }

    @Test
    void behindAFirewallTheDataStaysOnUdpAndTheReceiverNamesThePort() throws Exception {
        connect();
        blockTcp("drop");
        sendUntil(() -> b.bottlenecks().stream().anyMatch(line -> line.contains("TCP port 4789")));
        assertThat(packetsFromLinks()).isZero();
    }

    @Test
    void theKernelsTcpAcceptsLargePacketsOfBothVersionsFromAnIpv6Underlay() throws IOException {
        start("fd39::", 64);
        hosts.attach(onA, "w1", "10.0.0.2", "fd00::2");
        hosts.attach(onB, "w2", "10.0.0.3", "fd00::3");
        for (String address : List.of("10.0.0.3", "[fd00::3]")) {
            long before = packetsFromLinks();
            for (int i = 0; i < 20 && packetsFromLinks() < before + 100; i++) {
                Transfer.of(30).from(hosts.lab(), "w1").to("w2", address).check();
            }
            assertThat(packetsFromLinks()).isGreaterThanOrEqualTo(before + 100);
        }
    }
}
