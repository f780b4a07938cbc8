package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.OTHER;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.bytes;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dunlin.node.Problem;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what the node west of {@link TwoNodes} copies and drops. Its endpoint app is a member of the group. */
class MulticastStageTest {
    private static final String GROUP = "239.129.2.3";
    private static final long GROUP_MAC = 0x0100_5e01_0203L;
    private static final Transport UDP = Transport.udp(1000, 2000, payload(100));
    private static final Transport JOIN = new Transport(2, bytes(0x16, 0, 0, 0, 239, 0, 0, 7), 2, false);
    private static final Transport QUERY = new Transport(2, bytes(0x11, 100, 0, 0, 0, 0, 0, 0), 2, false);

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final PathFixture west = nodes.west;
    private final MulticastFixture groups = new MulticastFixture(west, VNI);
    private final GroupMember web = groups.attach("web", "10.0.0.2", "fd00::2");
    private final GroupMember app = groups.attach("app", "10.0.0.4");

    MulticastStageTest() {
        groups.join(app, GROUP);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static byte[] packet(String source, String destination, Transport transport) {
        return source.contains(":")
                ? Ipv6Packet.of(source, destination).carrying(transport).bytes()
                : Ipv4Packet.of(source, destination).carrying(transport).bytes();
    }

    private static byte[] fromEast(int vni, byte[] packet) {
        return Frames.vxlan(vni, Frames.ethernet(GROUP_MAC, macOf("10.0.0.3"), packet));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.2, 239.129.2.3, 01005e010203",
        "10.0.0.2, 10.0.0.255, ffffffffffff",
        "10.0.0.2, 255.255.255.255, ffffffffffff",
        "fd00::2, ff05::1:2:3, 333300020003"
    })
    void aCopyIsAnOrdinaryVxlanFrameWithTheGroupsMacAddress(String source, String destination, String mac) {
        groups.sendTo(nodes.eastHost.address());
        byte[] packet = packet(source, destination, UDP);

        west.send("web", VNI, packet);

        assertThat(PathFixture.takeAll(nodes.eastHost))
                .containsExactly(Frames.vxlan(VNI, Frames.ethernet(Long.parseLong(mac, 16), macOf(source), packet)));
        assertThat(west.counters.drops()).isEmpty();
    }

    @Test
    void aPacketFromTheUnderlayReachesLocalMembersAndIsNotSentOn() {
        groups.sendTo(nodes.eastHost.address());
        byte[] packet = packet("10.0.0.3", GROUP, UDP);

        nodes.westReceives(fromEast(VNI, packet));

        assertThat(west.arrived("app")).containsExactly(packet);
        assertThat(west.arrivedAnywhere()).isZero();
        assertThat(nodes.eastHost.waiting()).isZero();
    }

    @Test
    void aVtepWithoutAnEndpointInTheNetworkGetsNoCopy() {
        var outsider = nodes.underlay.host("192.0.2.9");
        groups.sendTo(outsider.address());

        west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));

        assertThat(west.arrived("app")).hasSize(1);
        assertThat(outsider.waiting()).isZero();
    }

    @Test
    void moreCopiesThanFitInABatchArriveInOrderAmongUnicast() {
        groups.sendTo(nodes.eastHost.address());
        var sent = new ArrayList<byte[]>();
        for (int port = 1; port <= 50; port++) {
            String destination = port % 10 == 0 ? "10.0.0.255" : GROUP;
            sent.add(packet("10.0.0.2", destination, Transport.udp(1, port, payload(port))));
            west.device("web").write(ByteBuffer.wrap(sent.getLast()));
        }
        west.send("web", VNI, TwoNodes.ipv4().bytes());

        assertThat(west.arrived("app")).containsExactlyElementsOf(sent);
        assertThat(PathFixture.takeAll(nodes.eastHost)).hasSize(51);
        assertThat(west.count(Counter.MULTICAST_COPIES)).isEqualTo(100);
    }

    static Stream<Arguments> badFromAnEndpoint() {
        return Stream.of(
                arguments(DropReason.NO_GROUP_MEMBERS, packet("10.0.0.2", "239.9.9.9", UDP)),
                arguments(DropReason.SPOOFED_SOURCE, packet("10.0.0.4", GROUP, UDP)),
                arguments(DropReason.SPOOFED_SOURCE, packet("0.0.0.0", "255.255.255.255", UDP)),
                arguments(DropReason.SPOOFED_SOURCE, packet("::", "ff02::1", UDP)),
                arguments(DropReason.MARTIAN, packet("::ffff:10.0.0.2", "ff02::1", Transport.raw(59, bytes(1)))),
                arguments(DropReason.MARTIAN, packet("10.0.0.2", GROUP, Transport.tcp(1, 2, 2, bytes(), bytes()))),
                arguments(
                        DropReason.TRANSPORT_TRUNCATED,
                        packet("10.0.0.2", GROUP, UDP.unchecked().cutTo(7))),
                arguments(DropReason.TOO_BIG, packet("10.0.0.2", GROUP, Transport.udp(1, 2, payload(1423)))),
                arguments(DropReason.ND_UNANSWERED, packet("fd00::2", "ff02::1", Transport.icmpv6(134, 0, 0, bytes()))),
                arguments(DropReason.GROUP_MANAGEMENT, packet("10.0.0.2", "224.0.0.1", QUERY)),
                arguments(
                        DropReason.GROUP_MANAGEMENT,
                        packet("fd00::2", "ff02::1", Transport.icmpv6(130, 0, 0, new byte[16]))));
    }

    @ParameterizedTest
    @MethodSource("badFromAnEndpoint")
    void dropsABadPacketFromAnEndpoint(DropReason reason, byte[] packet) {
        west.send("web", VNI, packet);
        nodes.assertWestDropped(reason);
    }

    static Stream<Arguments> badFromAVtep() {
        return Stream.of(
                arguments(DropReason.NO_GROUP_MEMBERS, VNI, packet("10.0.0.3", "239.9.9.9", UDP)),
                arguments(DropReason.SPOOFED_SOURCE, VNI, packet("10.0.0.2", GROUP, UDP)),
                arguments(DropReason.SPOOFED_SOURCE, VNI, packet("0.0.0.0", GROUP, UDP)),
                arguments(DropReason.WRONG_MAC, VNI, packet("10.0.0.3", "10.0.0.2", UDP)),
                arguments(DropReason.TOO_BIG, VNI, packet("10.0.0.3", GROUP, Transport.udp(1, 2, payload(1423)))),
                arguments(DropReason.GROUP_MANAGEMENT, VNI, packet("10.0.0.3", "224.0.0.1", QUERY)),
                arguments(DropReason.GROUP_MANAGEMENT, VNI, packet("10.0.0.3", GROUP, JOIN)),
                arguments(DropReason.MULTICAST, OTHER, packet("10.0.0.3", "10.0.0.255", UDP)));
    }

    @ParameterizedTest
    @MethodSource("badFromAVtep")
    void dropsABadPacketFromAVtep(DropReason reason, int vni, byte[] packet) {
        nodes.westReceives(fromEast(vni, packet));
        nodes.assertWestDropped(reason);
    }

    @Test
    void aNetworkWithoutTheOptionStillDropsMulticast() {
        west.send("red", OTHER, packet("10.0.0.2", "10.0.0.255", UDP));
        nodes.assertWestDropped(DropReason.MULTICAST);
    }

    @Test
    void anIsolatedEndpointNeitherSendsNorReceives() {
        west.services
                .isolation()
                .add(new Vni(VNI), List.of(IpAddress.parse("10.0.0.4")), List.of(Cidr.parse("10.0.0.0/24")));

        west.send("app", VNI, packet("10.0.0.4", "10.0.0.255", UDP));
        west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));
        nodes.westReceives(fromEast(VNI, packet("10.0.0.3", GROUP, UDP)));

        nodes.assertWestDropped(DropReason.ISOLATED, 3);
    }

    @Test
    void aLinkLocalSourceIsReplacedWithTheEndpointsAddress() {
        groups.sendTo(nodes.eastHost.address());
        for (Transport transport : List.of(UDP, Transport.icmpv6(128, 0, 1, payload(9)))) {
            west.send("web", VNI, packet("fe80::abcd", "ff02::1", transport));

            assertThat(PathFixture.takeAll(nodes.eastHost).getFirst())
                    .endsWith(packet("fd00::2", "ff02::1", transport));
        }
    }

    @Test
    void aSenderThatExceedsItsCopiesIsCutOffUntilTimeHasPassed() {
        assertThat(web.copies().tryAcquire(GroupMember.COPY_BURST, west.now)).isTrue();
        west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));
        nodes.assertWestDropped(DropReason.MULTICAST_RATE_LIMIT);

        west.send("app", VNI, packet("10.0.0.4", "10.0.0.255", UDP));
        assertThat(west.arrived("web")).as("another sender's packets").hasSize(1);

        west.now += 1_000_000_000L / GroupMember.COPIES_PER_SECOND;
        west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));
        west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));
        assertThat(west.arrived("app")).hasSize(1);
    }

    @Test
    void ratesThatStayExceededAreProblems() {
        for (int i = 0; i < 4; i++) {
            assertThat(west.limits.problems()).isEmpty();
            west.now += 10_000_000_000L;
            assertThat(web.copies().tryAcquire(GroupMember.COPY_BURST, west.now))
                    .isTrue();
            assertThat(web.records().tryAcquire(GroupMember.RECORD_BURST, west.now))
                    .isTrue();
            west.send("web", VNI, packet("10.0.0.2", GROUP, UDP));
            west.send("web", VNI, packet("0.0.0.0", "239.0.0.7", JOIN));
        }
        assertThat(west.limits.problems())
                .allMatch(problem -> problem.detail().contains("endpoint \"web\""))
                .extracting(Problem::subject)
                .containsExactly("multicast copies", "multicast reports");
    }

    @Test
    void aRemoteSenderIsChargedForEachLocalMember() {
        groups.join(web, GROUP);
        byte[] datagram = fromEast(VNI, packet("10.0.0.3", GROUP, UDP));
        for (int i = 0; i < GroupMember.COPY_BURST / 2; i++) {
            nodes.westReceives(datagram);
            assertThat(west.arrived("web").size() + west.arrived("app").size()).isEqualTo(2);
        }
        nodes.westReceives(datagram);
        nodes.assertWestDropped(DropReason.MULTICAST_RATE_LIMIT);
    }

    @Test
    void reportsAreConsumedUpToALimit() {
        groups.sendTo(nodes.eastHost.address());
        for (int i = 0; i <= GroupMember.RECORD_BURST; i++) {
            west.send("web", VNI, packet("0.0.0.0", "239.0.0.7", JOIN));
        }

        assertThat(groups.directory.groupsOf(web)).containsExactly(IpAddress.parse("239.0.0.7"));
        assertThat(west.count(Counter.GROUP_REPORTS)).isEqualTo(GroupMember.RECORD_BURST);
        nodes.assertWestDropped(DropReason.MULTICAST_RATE_LIMIT);
    }

    @ParameterizedTest
    @CsvSource({"0x4000, 0x2000, 0x009a", "0x2010, 0x2010, 0x20aa"})
    void anIpv4CopyIsFragmentedForANarrowerPath(int original, int first, int second) {
        groups.sendTo(nodes.eastHost.address());
        west.mtus.replace(Map.of(nodes.eastHost.address(), 1303));
        byte[] packet = Ipv4Packet.of("10.0.0.2", GROUP)
                .carrying(Transport.udp(1, 2, payload(1400)))
                .flagsAndOffset(original)
                .bytes();

        west.send("web", VNI, packet);

        List<byte[]> fragments = PathFixture.takeAll(nodes.eastHost).stream()
                .map(datagram -> Arrays.copyOfRange(datagram, 22, datagram.length))
                .toList();
        assertThat(fragments)
                .map(each -> (int) ByteBuffer.wrap(each).getShort(6))
                .containsExactly(first, second);
        assertThat(fragments).allSatisfy(each -> {
            assertThat(Checksum.isRight(Arrays.copyOf(each, 20))).isTrue();
            assertThat(ByteBuffer.wrap(each).getShort(2)).isEqualTo((short) each.length);
            assertThat(Arrays.copyOfRange(each, 4, 6)).isEqualTo(Arrays.copyOfRange(fragments.getFirst(), 4, 6));
        });
        assertThat(Frames.concat(payloadOf(fragments.getFirst()), payloadOf(fragments.getLast())))
                .isEqualTo(payloadOf(packet));
        assertThat(west.arrived("app")).containsExactly(packet);
        assertThat(west.arrived("web")).as("ICMP errors").isEmpty();
    }

    private static byte[] payloadOf(byte[] packet) {
        return Arrays.copyOfRange(packet, 20, packet.length);
    }
}
