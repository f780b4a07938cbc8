package io.dunlin.node;

import static io.dunlin.node.LoopbackNodes.read;
import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.node.packet.path.Associations;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests statically configured {@link LoopbackNodes}. {@link NodeLifecycleTest} covers startup and shutdown. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class OverlayNodeTest {
    private final LoopbackNodes loopback = new LoopbackNodes();

    private OverlayNode start(String name, String address) throws IOException {
        return OverlayNode.start(loopback.config(name, address));
    }

    private static NetworkSpec backend() {
        return NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
    }

    private static byte[] ipv4(String from, String to, int length) {
        return Ipv4Packet.of(from, to)
                .carrying(Transport.udp(1, 2, payload(length)))
                .bytes();
    }

    @Test
    void aLookupReturnsTheInstanceThatWasCreated() throws IOException {
        try (var node = start("west", "127.0.7.1")) {
            var network = node.network(backend());
            var endpoint = network.attach(EndpointSpec.named("web.1").inMemory());
            var remote =
                    network.remote(RemoteSpec.named("db").address("10.0.0.9").vtep("127.0.7.2"));
            var service = network.service(ServiceSpec.named("web"));

            assertThat(node.networks().getFirst()).isSameAs(network);
            assertThat(network.endpoints().getFirst()).isSameAs(endpoint);
            assertThat(network.remotes().getFirst()).isSameAs(remote);
            assertThat(network.services().own("web")).containsSame(service);
        }
    }

    @Test
    void twoNodesWithAnEncryptedNetworkAndKeys() throws Exception {
        try (var west = start("west", "127.0.7.1");
                var east = start("east", "127.0.7.2")) {
            var onWest = west.network(backend().encrypted());
            var onEast = east.network(backend().encrypted());
            onWest.remote(RemoteSpec.named("db").address("10.0.0.3").vtep("127.0.7.2"));
            onEast.remote(RemoteSpec.named("web").address("10.0.0.2").vtep("127.0.7.1"));
            var web =
                    onWest.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            var db = onEast.attach(EndpointSpec.named("db").address("10.0.0.3").inMemory());
            var toEast = Associations.with("127.0.7.2", 0x8000_0011, 0x8000_0022);
            var toWest = Associations.with("127.0.7.1", 0x8000_0022, 0x8000_0011);
            west.associate(toEast);
            east.associate(toWest);

            byte[] packet = ipv4("10.0.0.2", "10.0.0.3", 100);
            assertThat(web.packets().write(ByteBuffer.wrap(packet))).isTrue();
            assertThat(read(db)).isEqualTo(packet);
            assertThat(onWest.mtu()).isEqualTo(1408);

            west.associate(SecurityAssociations.NONE);
            toEast.wipe(); // no worker uses the keys any more
            assertThat(west.stats().counters()).containsEntry(Counter.ESP_SEALED, 1L);
        }
    }

    @Test
    void aClosedNodeTakesNoAssociations() throws IOException {
        OverlayNode closed = start("west", "127.0.7.1");
        closed.close();
        assertThatThrownBy(() -> closed.associate(SecurityAssociations.NONE)).isInstanceOf(IllegalStateException.class);
    }

    private static long drops(OverlayNode node, DropReason reason) {
        return node.stats().drops().getOrDefault(reason, 0L);
    }

    @ParameterizedTest
    @EnumSource(
            value = SocketKind.class,
            names = {"PORTABLE", "LINUX"})
    void threeNodesInOneJvmCarryPacketsBetweenTheirEndpoints(SocketKind kind) throws Exception {
        try (var one = OverlayNode.start(loopback.config("one", "127.0.7.1").socket(kind));
                var two = OverlayNode.start(loopback.config("two", "127.0.7.2").socket(kind));
                var three =
                        OverlayNode.start(loopback.config("three", "127.0.7.3").socket(kind))) {
            var nodes = List.of(one, two, three);
            var endpoints = new Endpoint[3];
            for (int i = 0; i < 3; i++) {
                var network = nodes.get(i).network(backend());
                assertThat(network.mtu()).isEqualTo(1450);
                for (int j = 0; j < 3; j++) {
                    String address = "10.0.0." + (2 + j);
                    String address6 = "fd00::" + (2 + j);
                    if (i == j) {
                        endpoints[i] = network.attach(EndpointSpec.named("e" + j)
                                .address(address)
                                .address(address6)
                                .inMemory());
                    } else {
                        network.remote(RemoteSpec.named("e" + j)
                                .address(address)
                                .address(address6)
                                .vtep("127.0.7." + (1 + j)));
                    }
                }
            }
            for (int i = 0; i < 3; i++) {
                for (int j = 0; j < 3; j++) {
                    byte[] packet = ipv4("10.0.0." + (2 + i), "10.0.0." + (2 + j), 1450 - 28);
                    assertThat(endpoints[i].packets().write(ByteBuffer.wrap(packet)))
                            .isTrue();
                    assertThat(read(endpoints[j])).isEqualTo(packet);
                    byte[] packet6 = Ipv6Packet.of("fd00::" + (2 + i), "fd00::" + (2 + j))
                            .carrying(Transport.udp(1, 2, payload(9)))
                            .bytes();
                    endpoints[i].packets().write(ByteBuffer.wrap(packet6));
                    assertThat(read(endpoints[j])).isEqualTo(packet6);
                }
            }
            for (OverlayNode node : nodes) {
                assertThat(node.stats().drops()).isEmpty();
                assertThat(node.stats().errors()).isEmpty();
                assertThat(node.stats().counters()).containsEntry(Counter.DEVICE_RECEIVED_PACKETS, 6L);
            }
        }
    }

    @Test
    void aNodeReceivesOnAnIpv6Underlay() throws Exception {
        try (var node = OverlayNode.start(NodeConfig.named("six")
                        .dataPath("::1")
                        .port(loopback.port())
                        .socket(SocketKind.PORTABLE));
                var sender = new DatagramSocket(0, IpAddress.parse("::1").toInetAddress())) {
            assertThat(node.underlayMtu()).isEqualTo(65_535);
            var network = node.network(backend());
            assertThat(network.mtu()).isEqualTo(65_535 - 70);
            sender.send(
                    new DatagramPacket(new byte[40], 40, IpAddress.parse("::1").toInetAddress(), loopback.port()));
            await(() -> drops(node, DropReason.VXLAN_FLAGS) == 1);
            assertThatThrownBy(() -> network.remote(
                            RemoteSpec.named("x").address("10.0.0.9").vtep("127.0.0.1")))
                    .hasMessage(
                            "endpoint \"x\": VTEP 127.0.0.1 and the node's data-path address ::1 have different IP versions");
        }
    }

    @Test
    void forgetsAnEndpointThatIsClosed() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            var network = node.network(backend());
            var web =
                    network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            var db = network.attach(EndpointSpec.named("db").address("10.0.0.3").inMemory());
            assertThat(network.endpoints()).containsExactly(web, db);
            db.close();
            db.close();
            assertThat(network.endpoints()).containsExactly(web);
            web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.3", 9)));
            await(() -> drops(node, DropReason.UNKNOWN_DESTINATION) == 1);
            assertThatThrownBy(() -> db.packets().write(ByteBuffer.allocate(40)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("device \"db\" is closed");
            var again =
                    network.attach(EndpointSpec.named("db").address("10.0.0.3").inMemory());
            web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.3", 9)));
            assertThat(read(again)).hasSize(37);
        }
    }

    @Test
    void detachesWhileTrafficFlowsWithoutAnError() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            var network = node.network(backend());
            var web =
                    network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            for (int i = 0; i < 200; i++) {
                var db = network.attach(
                        EndpointSpec.named("db").address("10.0.0.3").inMemory());
                for (int j = 0; j < 100; j++) {
                    db.packets().write(ByteBuffer.wrap(ipv4("10.0.0.3", "10.0.0.2", 9)));
                    web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.3", 9)));
                }
                db.close();
                while (web.packets().read(ByteBuffer.allocate(1450)) > 0) {
                    // drain the queue
                }
            }
            assertThat(node.stats().errors()).isEmpty();
        }
    }

    @Test
    void anInterruptedCallerStillDetaches() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            var network = node.network(backend());
            Thread.currentThread().interrupt();
            var web =
                    network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
            web.close();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(network.endpoints()).isEmpty();
        }
    }

    @Test
    void refusesNamesAddressesAndVnisThatAreTaken() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            var network = node.network(backend());
            assertThatThrownBy(() -> node.network(backend().vni(5000)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("node \"one\" already has a network \"backend\"");
            assertThatThrownBy(() ->
                            node.network(NetworkSpec.named("other").vni(4096).subnet("10.1.0.0/24")))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("network \"other\": VNI 4096 is already used by network \"backend\"");
            network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            network.remote(RemoteSpec.named("db").address("10.0.0.3").vtep("127.0.7.2"));
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("web").address("10.0.0.9").inMemory()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("network \"backend\" already has an endpoint \"web\"");
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("x").address("10.0.0.3").inMemory()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("endpoint \"x\": address 10.0.0.3 is already used by endpoint \"db\"");
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("x").address("10.0.0.1").inMemory()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("endpoint \"x\": address 10.0.0.1 is the network's gateway (10.0.0.0/24)");
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("x").address("10.0.0.255").inMemory()))
                    .hasMessage("endpoint \"x\": address 10.0.0.255 is the subnet's broadcast address (10.0.0.0/24)");
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("x").address("10.9.0.1").inMemory()))
                    .hasMessage(
                            "endpoint \"x\": address 10.9.0.1 is not in network \"backend\", whose subnets are [10.0.0.0/24, fd00::/64]");
            assertThatThrownBy(() -> network.remote(RemoteSpec.named("x").vtep("127.0.7.2")))
                    .hasMessage("endpoint \"x\" has no address: specify one in [10.0.0.0/24, fd00::/64]");
            assertThatThrownBy(() -> network.remote(
                            RemoteSpec.named("x").address("10.0.0.9").vtep("127.0.7.1")))
                    .hasMessage(
                            "endpoint \"x\": VTEP 127.0.7.1 is this node's own address: attach the endpoint instead");
            assertThatThrownBy(() -> network.remote(
                            RemoteSpec.named("x").address("10.0.0.9").vtep("239.1.1.1")))
                    .hasMessage("endpoint \"x\": VTEP 239.1.1.1 is not a unicast address");
            assertThatThrownBy(() -> network.attach(EndpointSpec.named("tun").address("10.0.0.9")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage(
                            "endpoint \"tun\" needs a TUN device, but this node uses the portable socket (as configured): use the Linux socket, or in Java make the endpoint inMemory()");
            assertThat(network.endpoints()).hasSize(1);
            assertThat(network.remotes()).hasSize(1);
            network.attach(
                    EndpointSpec.named("x").address("10.0.0.9").inMemory()); // the failed attempts left nothing behind
        }
    }

    @Test
    void refusesAnMtuThatDoesNotFit() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            assertThatThrownBy(() -> node.network(backend().mtu(1451)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage(
                            "network \"backend\": MTU 1451 does not fit: the maximum is 1450 (underlay MTU 1500 − 50 bytes of overhead)");
            assertThat(node.network(backend().mtu(1300)).mtu()).isEqualTo(1300);
        }
        try (var narrow =
                OverlayNode.start(loopback.config("narrow", "127.0.7.1").underlayMtu(1280))) {
            assertThatThrownBy(() -> narrow.network(backend()))
                    .hasMessage(
                            "network \"backend\" needs an MTU of at least 1280, but the maximum is 1230 (underlay MTU 1280 − 50 bytes of overhead)");
        }
    }

    @Test
    void endingATraceDoesNotEndItsSuccessor() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            Endpoint web = node.network(backend())
                    .attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            var lines = new LinkedBlockingQueue<String>();
            Runnable stopFirst = node.flows().trace(5, FlowFilter.ALL, line -> lines.add("first " + line));
            stopFirst.run();
            web.packets().write(ByteBuffer.wrap(new byte[] {0x45}));
            await(() -> !node.stats().drops().isEmpty());

            node.trace(1, lines::add);
            stopFirst.run();
            web.packets().write(ByteBuffer.wrap(new byte[] {0x45}));

            assertThat(lines.take()).startsWith("#1 ");
        }
    }

    @Test
    void tracesThePacketsItWasAskedForAndNoMore() throws Exception {
        try (var node = start("one", "127.0.7.1")) {
            var network = node.network(backend());
            var web =
                    network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            var db = network.attach(EndpointSpec.named("db").address("10.0.0.3").inMemory());
            var lines = new LinkedBlockingQueue<String>();
            node.trace(2, lines::add);
            web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.3", 9)));
            read(db);
            web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.77", 9)));
            web.packets().write(ByteBuffer.wrap(ipv4("10.0.0.2", "10.0.0.3", 9)));
            read(db);
            assertThat(lines.poll(10, TimeUnit.SECONDS))
                    .isEqualTo("#1 web, 37 B 10.0.0.2 → 10.0.0.3 UDP 1 → 2 | VNI 4096: endpoint on db | sent 37 B");
            assertThat(lines.poll(10, TimeUnit.SECONDS))
                    .isEqualTo(
                            "#2 web, 37 B 10.0.0.2 → 10.0.0.77 UDP 1 → 2 | VNI 4096: no route | dropped UNKNOWN_DESTINATION: "
                                    + DropReason.UNKNOWN_DESTINATION.description());
            assertThat(lines).isEmpty();
            assertThatThrownBy(() -> node.trace(-1, lines::add))
                    .hasMessage("invalid number of packets to trace -1: expected 0 or more");
        }
    }
}
