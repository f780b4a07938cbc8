package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.bytes;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.state.multicast.Receivers;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests multicast between three gossiping nodes. An endpoint's addresses in both IP versions end with the same number.
 * <pre>
 *   n1: sender .2, near .3        n2: far .4, farther .5        n3: bystander .6
 * </pre>
 */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class MulticastTest {
    private static final String GROUP = "239.1.2.3";
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("cast").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final List<OverlayNode> nodes = new ArrayList<>();
    private OverlayNetwork one;
    private OverlayNetwork two;
    private OverlayNetwork three;
    private Endpoint sender;
    private Endpoint near;
    private Endpoint far;
    private Endpoint farther;
    private Endpoint bystander;

    @BeforeEach
    void start() throws IOException {
        one = start(1);
        two = start(2);
        three = start(3);
        sender = one.attach(endpoint("sender", 2));
        near = one.attach(endpoint("near", 3));
        far = two.attach(endpoint("far", 4));
        farther = two.attach(endpoint("farther", 5));
        bystander = three.attach(endpoint("bystander", 6));
        await(() -> one.peers().count() == 3
                && two.peers().count() == 3
                && three.peers().count() == 4);
    }

    @AfterEach
    void stop() throws IOException {
        for (OverlayNode node : nodes) {
            node.close();
        }
    }

    private OverlayNetwork start(int number) throws IOException {
        String name = "n" + number;
        OverlayNode node =
                loopback.start(loopback.config(name, "127.0.205." + number).gossip(loopback.gossip(name)));
        nodes.add(node);
        return node.network(NETWORK, NetworkOptions.DEFAULT.multicast());
    }

    private static EndpointSpec endpoint(String name, int number) {
        return EndpointSpec.named(name)
                .address("10.0.0." + number)
                .address("fd00::" + number)
                .inMemory();
    }

    /** Waits until a node would send the group's packets to a number of other nodes. */
    static void awaitVteps(OverlayNetwork network, String group, int count) {
        IpAddress address = IpAddress.parse(group);
        await(() -> {
            Receivers receivers = network.parts()
                    .multicast
                    .directory()
                    .table()
                    .receivers(network.vni().value(), address.high(), address.low());
            return Objects.requireNonNull(receivers).vteps() == count;
        });
    }

    private static byte[] send(Endpoint from, String destination, int port) {
        Transport udp = Transport.udp(4000, port, payload(100));
        List<IpAddress> own = from.spec().addresses();
        byte[] packet = destination.contains(":")
                ? Ipv6Packet.of(own.getLast().toString(), destination)
                        .carrying(udp)
                        .bytes()
                : Ipv4Packet.of(own.getFirst().toString(), destination)
                        .carrying(udp)
                        .bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
        return packet;
    }

    private static void assertReceived(byte[] packet, Endpoint... receivers) throws InterruptedException {
        for (Endpoint receiver : receivers) {
            assertThat(LoopbackNodes.read(receiver)).isEqualTo(packet);
        }
    }

    /** Sends a unicast packet after the multicast, and checks that it is the next one that the endpoint receives. */
    private void assertNothingMore(Endpoint... endpoints) throws InterruptedException {
        for (Endpoint endpoint : endpoints) {
            LoopbackNodes.carries(sender, endpoint, 9);
        }
    }

    private long drops(int node, DropReason reason) {
        return nodes.get(node - 1).stats().drops().getOrDefault(reason, 0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, "ff05::123"})
    void aGroupReachesItsMembersWithOneCopyPerNodeAndNoOtherNode(String group) throws InterruptedException {
        for (Endpoint member : List.of(sender, near, far, farther)) {
            member.groups().join(IpAddress.parse(group));
        }
        awaitVteps(one, group, 1);

        assertReceived(send(sender, group, 1), near, far, farther);

        assertNothingMore(sender, near, far, farther, bystander);
        assertThat(nodes.getFirst().stats().counters()).containsEntry(Counter.MULTICAST_COPIES, 2L);
        assertThat(drops(3, DropReason.NO_GROUP_MEMBERS)).isZero();
    }

    @Test
    void broadcastAndLinkLocalControlGroupsReachEveryEndpointWithoutAJoin() throws InterruptedException {
        for (String destination : List.of("10.0.0.255", "255.255.255.255", "224.0.0.251", "ff02::1")) {
            assertReceived(send(sender, destination, 1), near, far, farther, bystander);
        }
        assertNothingMore(sender);
    }

    @Test
    void aNodeStopsReceivingWhenItsLastMemberLeavesOrIsDetached() throws Exception {
        IpAddress group = IpAddress.parse(GROUP);
        far.groups().join(group);
        far.groups().join(group);
        farther.groups().join(group);
        bystander.groups().join(group);
        awaitVteps(one, GROUP, 2);

        far.groups().leave(group);
        farther.close();
        nodes.getLast().close();
        awaitVteps(one, GROUP, 1);
        assertReceived(send(sender, GROUP, 1), far);

        far.groups().leave(group);
        assertThat(far.groups().joined()).isEmpty();
        awaitVteps(one, GROUP, 0);
        send(sender, GROUP, 2);
        await(() -> drops(1, DropReason.NO_GROUP_MEMBERS) == 1);
    }

    @Test
    void aNodeThatJoinsTheNetworkLaterKnowsTheGroups() throws Exception {
        far.groups().join(IpAddress.parse(GROUP));
        awaitVteps(three, GROUP, 1);
        three.close();

        OverlayNetwork again = nodes.getLast().network(NETWORK, NetworkOptions.DEFAULT.multicast());
        Endpoint late = again.attach(endpoint("late", 7));
        await(() -> two.peers().find("late").isPresent());

        assertReceived(send(late, GROUP, 1), far);
    }

    @Test
    void aReportJoinsAGroupOnAllNodesAndTooManyAreAProblem() throws InterruptedException {
        var report = new Transport(2, bytes(0x16, 0, 0, 0, 239, 1, 2, 3), 2, false);
        far.packets()
                .write(ByteBuffer.wrap(
                        Ipv4Packet.of("10.0.0.4", GROUP).carrying(report).bytes()));
        awaitVteps(one, GROUP, 1);

        assertThat(far.groups().joined()).containsExactly(IpAddress.parse(GROUP));
        assertReceived(send(sender, GROUP, 1), far);

        for (int i = 0; i < 256; i++) {
            var another = new Transport(2, bytes(0x16, 0, 0, 0, 239, 0, 0, i), 2, false);
            far.packets()
                    .write(ByteBuffer.wrap(
                            Ipv4Packet.of("10.0.0.4", GROUP).carrying(another).bytes()));
        }
        await(() -> nodes.get(1).health().problems().stream()
                .anyMatch(problem ->
                        problem.subject().contains("far") && problem.detail().contains("more than 256")));
    }

    @Tag("slow")
    @Test
    void accessRulesApplyToEachMemberAndDenialsAreNotAnswered() throws Exception {
        two.policies().set("db", AccessPolicy.allowFrom("endpoint=sender:1/udp"));
        Endpoint guarded = two.attach(endpoint("guarded", 7).service("db"));
        guarded.groups().join(IpAddress.parse(GROUP));
        far.groups().join(IpAddress.parse(GROUP));
        awaitVteps(one, GROUP, 1);

        assertReceived(send(sender, GROUP, 2), far);
        assertReceived(send(near, GROUP, 1), far);
        assertReceived(send(farther, GROUP, 1), far);
        assertReceived(send(sender, GROUP, 1), far, guarded);

        assertThat(drops(2, DropReason.DENIED)).isEqualTo(3);
        assertNothingMore(sender, near, farther);
    }

    @Test
    void aTraceShowsHowManyCopiesWereMade() throws Exception {
        var lines = new CopyOnWriteArrayList<String>();
        nodes.getFirst().trace(100, lines::add);

        assertReceived(send(sender, "224.0.0.251", 1), near);

        await(
                lines::toString,
                () -> lines.stream().anyMatch(line -> line.endsWith("copied for 1 local endpoint(s) and 2 VTEP(s)")));
    }

    @Test
    void invalidJoinsAreRefusedWithTheReason() throws IOException {
        for (int i = 0; i < 256; i++) {
            near.groups().join(IpAddress.parse("239.0.0." + i));
        }
        near.groups().join(IpAddress.parse("239.0.0.0"));
        IpAddress group = IpAddress.parse(GROUP);
        assertThatThrownBy(() -> near.groups().join(group)).hasMessageContaining("maximum of 256 groups");
        assertThatThrownBy(() -> far.groups().join(IpAddress.parse("10.0.0.9")))
                .isInstanceOf(IllegalArgumentException.class);
        far.close();
        assertThatThrownBy(() -> far.groups().join(group)).hasMessageContaining("detached");

        Endpoint plain = nodes.getFirst()
                .network(NetworkSpec.named("plain").vni(4097).subnet("10.1.0.0/24"))
                .attach(EndpointSpec.named("plain").address("10.1.0.2").inMemory());
        assertThatThrownBy(() -> plain.groups().join(group)).hasMessageContaining("\"plain\" has no multicast");
        send(plain, "224.0.0.1", 1);
        await(() -> drops(1, DropReason.MULTICAST) == 1);
    }
}
