package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Service;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Twenty sandboxes on the node west of {@link TwoNodes} take all they can of one resource, while the clock stands still. */
class FairSharesInPathsTest {
    private static final int QUIET = TwoNodes.VNI;
    private static final int GREEDY = TwoNodes.OTHER;
    private static final String TARGET = "10.0.0.9";

    /** Their addresses, which are also the names of their devices. */
    private static final List<String> SANDBOXES =
            IntStream.range(220, 240).mapToObj(i -> "10.0.0." + i).toList();

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final PathFixture west = nodes.west;
    private final PathFixture east = nodes.east;

    FairSharesInPathsTest() {
        SANDBOXES.forEach(sandbox -> west.local(GREEDY, sandbox, sandbox));
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static Transport syn(int port) {
        return Transport.tcp(port, 80, Transport.SYN, new byte[0], new byte[0]);
    }

    private static Transport udp(int port) {
        return Transport.udp(port, 80, new byte[10]);
    }

    private static byte[] packet(String source, String destination, Transport transport) {
        return Ipv4Packet.of(source, destination).carrying(transport).bytes();
    }

    private void flood(int packetsEach, String destination, IntFunction<Transport> fromPort) {
        for (int port = 1; port <= packetsEach; port++) {
            for (String sandbox : SANDBOXES) {
                west.send(sandbox, GREEDY, packet(sandbox, destination, fromPort.apply(port)));
                east.receive();
            }
        }
    }

    private void assertOnlyTheFloodLosesAnswers(IntFunction<Transport> fromPort) {
        flood(100, TARGET, fromPort);
        assertThat(west.arrivedAnywhere()).isBetween(1, 1999);

        west.send("web", QUIET, packet("10.0.0.2", TARGET, fromPort.apply(1)));
        assertThat(west.arrived("web")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusalsOfAccessRules(boolean isTcp) {
        for (int vni : List.of(QUIET, GREEDY)) {
            west.local(vni, "target" + vni, TARGET);
            var rules = Map.of("target", AccessPolicy.allowFrom("service=nobody"));
            west.guards.put(new Vni(vni), List.of(IpAddress.parse(TARGET)), rules, Set::of);
        }

        assertOnlyTheFloodLosesAnswers(port -> isTcp ? syn(port) : udp(port));
        assertThat(west.counters.drops()).containsOnlyKeys(DropReason.DENIED);
    }

    @Test
    void errorsOfServicesWithoutABackend() {
        for (int vni : List.of(QUIET, GREEDY)) {
            west.services.networks().add(vni);
            Service empty = Service.named(new Vni(vni), "empty").vip(TARGET);
            west.services.table().updateAndGet(table -> table.with(edit -> edit.putService(empty)));
        }

        assertOnlyTheFloodLosesAnswers(FairSharesInPathsTest::udp);
    }

    @Test
    void earlySyns() {
        var kept = new EarlySyns(() -> east.table, _ -> {});
        east.inbound.keepEarlySyns(kept);
        byte[] syn = packet("10.0.0.77", "10.0.0.3", syn(1));
        west.local(QUIET, "new", "10.0.0.77").send("new", QUIET, syn);
        flood(10, "10.0.0.3", FairSharesInPathsTest::syn);

        east.remote(QUIET, "192.0.2.1", "10.0.0.77").inbound.run(kept, east.table, null, east.now);
        assertThat(east.arrived("db")).containsExactly(syn);
    }

    @Test
    void multicastCopiesForSendersOnOtherNodes() {
        var groups = new MulticastFixture(west, QUIET);
        groups.attach("web", "10.0.0.2");
        groups.directory.open(new Vni(GREEDY));
        for (String sandbox : SANDBOXES) {
            var addresses = List.of(IpAddress.parse(sandbox));
            groups.directory.attach(new GroupMember(new Vni(GREEDY), sandbox, addresses, west.device(sandbox)));
        }
        for (int i = 100; i < 120; i++) {
            west.remote(GREEDY, "192.0.2.2", "10.0.0." + i);
            byte[] broadcast = broadcast(GREEDY, "10.0.0." + i);
            for (int copies = 0; copies <= GroupMember.COPY_BURST; copies += SANDBOXES.size()) {
                nodes.westReceives(broadcast);
            }
        }
        assertThat(west.counters.get(DropReason.MULTICAST_RATE_LIMIT)).isGreaterThanOrEqualTo(20);

        for (int i = 60; i < 110; i++) {
            west.remote(QUIET, "192.0.2.2", "10.0.0." + i);
            nodes.westReceives(broadcast(QUIET, "10.0.0." + i));
            assertThat(west.arrived("web")).hasSize(1);
        }
    }

    private static byte[] broadcast(int vni, String source) {
        byte[] packet = packet(source, "10.0.0.255", udp(1));
        return Frames.vxlan(vni, Frames.ethernet(0xffff_ffff_ffffL, Frames.macOf(source), packet));
    }

    @Test
    void routesOfTheFragmentsOfOutsideClients() {
        var fragments = new ClientFragments(1);
        var route = new Route.Remote(IpAddress.parse("192.0.2.2"));
        var quiet = new ClientKey();
        quiet.fragment(1, true, QUIET);
        fragments.put(quiet, route, 0);
        var greedy = new ClientKey();
        for (int i = 0; i < 20_000; i++) {
            greedy.backendLow = i % SANDBOXES.size();
            greedy.fragment(i, true, GREEDY);
            fragments.put(greedy, route, 0);
        }

        assertThat(fragments.get(quiet, 0)).isEqualTo(route);
    }

    @Test
    void flowsThatWaitForAnErrorAboutAnUnknownAddress() {
        var flows = new UnroutedFlows();
        IntStream.range(0, 20_000).forEach(flow -> flows.isOverdue(GREEDY, flow, 0));
        assertThat(flows.isOverdue(QUIET, 1, 0)).isFalse();
        IntStream.range(0, 20_000).forEach(flow -> flows.isOverdue(GREEDY, flow, 0));

        assertThat(flows.isOverdue(QUIET, 1, UnroutedFlows.TIMEOUT_NANOS)).isTrue();
    }
}
