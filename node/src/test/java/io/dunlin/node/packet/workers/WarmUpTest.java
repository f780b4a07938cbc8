package io.dunlin.node.packet.workers;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.packet.path.Associations;
import io.dunlin.node.packet.path.IcmpErrorLimit;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link WarmUp} and its traffic on loopback, without privileges. */
@Tag("slow")
class WarmUpTest {
    private static final String ADDRESS = "127.0.9.1";

    @BeforeEach
    void needsLinux() {
        Assumptions.assumeTrue(
                Linux.unavailableReason().isEmpty(),
                () -> Linux.unavailableReason().orElse(""));
    }

    private static OverlayNode start(SocketKind kind) throws IOException {
        return OverlayNode.start(
                NodeConfig.named("warm").dataPath(ADDRESS).underlayMtu(1500).socket(kind));
    }

    @Test
    void completesWithoutAffectingTheNode() throws IOException {
        try (var node = start(SocketKind.LINUX)) {
            assertThat(node.warmUp()).isTrue();
            assertThat(node.warmUp()).as("second run").isTrue();
            assertThat(node.stats().drops()).isEmpty();
            assertThat(node.stats().counters().getOrDefault(Counter.UNDERLAY_RECEIVED_PACKETS, 0L))
                    .isZero();
        }
    }

    @Test
    void encryptsIfTheNodeDoes() throws IOException {
        try (var node = start(SocketKind.LINUX)) {
            node.associate(SecurityAssociations.NONE);
            assertThat(node.warmUp()).isTrue();
            assertThat(node.stats().counters()).containsEntry(Counter.ESP_SEALED, 0L);
        }
    }

    @Test
    void stopsOnRequest() throws IOException {
        var rounds = new AtomicInteger();
        var platform = Platform.choose(NodeConfig.named("warm").socket(SocketKind.LINUX));
        try (var warmUp = new WarmUp(
                requireNonNull(platform.openLoop(IpAddress.parse(ADDRESS), true)), new PathTable(0), Guards.none())) {
            assertThat(warmUp.run(() -> rounds.incrementAndGet() > 3, null)).isFalse();
        }
        assertThat(rounds).hasValue(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void coversRelayedPathsOnlyIfTheNodeNeedsThem(boolean isOutboundOnly) throws IOException {
        var paths = new PathTable(1);
        paths.setOutboundOnly(isOutboundOnly);
        var rounds = new AtomicInteger();
        var platform = Platform.choose(NodeConfig.named("warm").socket(SocketKind.LINUX));
        try (var warmUp =
                new WarmUp(requireNonNull(platform.openLoop(IpAddress.parse(ADDRESS), true)), paths, Guards.none())) {
            warmUp.run(() -> rounds.incrementAndGet() > 500, Associations.fastest());
            assertThat(warmUp.counters().get(Counter.RELAYED_PACKETS) > 0).isEqualTo(isOutboundOnly);
            // A few packets miss their service flow on any path.
            assertThat(warmUp.counters().drops().keySet()).isSubsetOf(DropReason.SERVICE_NO_FLOW);
        }
    }

    @Test
    void itsOwnRulesAllowAllItsTraffic() throws IOException {
        Guards guards = Guards.none();
        guards.put(
                new Vni(7), List.of(IpAddress.parse("10.0.0.2")), Map.of("db", AccessPolicy.allowFrom("api")), Set::of);
        var rounds = new AtomicInteger();
        var platform = Platform.choose(NodeConfig.named("warm").socket(SocketKind.LINUX));
        var loop = requireNonNull(platform.openLoop(IpAddress.parse(ADDRESS), true));
        try (var warmUp = new WarmUp(loop, new PathTable(0), guards)) {
            warmUp.run(() -> rounds.incrementAndGet() > 500, Associations.fastest());
            assertThat(warmUp.counters().drops().keySet()).isSubsetOf(DropReason.SERVICE_NO_FLOW);
        }
    }

    /** Covers a JIT compiler that is idle immediately, after a few polls, and never. */
    @ParameterizedTest
    @CsvSource({"0, 3", "5, 8", "1000000, 78"})
    void runsUntilTheCompilerIsIdle(int busyPolls, int polls) throws IOException {
        var polled = new AtomicInteger();
        LinuxUdpSocket socket =
                LinuxUdpSocket.open(IpAddress.parse(ADDRESS), 0, LinuxUdpSocket.DEFAULT_SOURCE_PORTS, true);
        List<TunDevice> cable = TunDevice.cable();
        var loop = new Platform.Loop(
                socket, cable.getFirst(), cable.getLast(), () -> polled.incrementAndGet() <= busyPolls);
        try (var warmUp = new WarmUp(loop, new PathTable(0), Guards.none())) {
            assertThat(warmUp.run(() -> false, null)).isTrue();
        }
        assertThat(polled).hasValue(polls);
    }

    @Test
    void isSkippedOnAClosedOrPortableNode() throws IOException {
        try (var portable = start(SocketKind.PORTABLE)) {
            assertThat(portable.warmUp()).isFalse();
        }
        OverlayNode closed = start(SocketKind.LINUX);
        closed.close();
        assertThat(closed.warmUp()).isFalse();
    }

    /** All warm-up packets must be valid, because a dropped packet does not exercise the later stages. */
    @Test
    void itsTrafficPassesTheStages() {
        var traffic = new WarmUpTraffic(WarmUpTraffic.THERE);
        try (var batch = new PacketBatch(1, 65_535)) {
            int cut = 0;
            for (int i = 0; i < 100; i++) {
                traffic.fill(batch, 1);
                IpCheck.check(batch, 0);
                assertThat(batch.dropReason(0)).isNull();
                Segmenter.check(batch, 0);
                assertThat(batch.dropReason(0)).isNull();
                assertThat(Segmenter.largest(batch, 0)).isLessThanOrEqualTo(WarmUpTraffic.MTU);
                cut += batch.isSuperPacket(0) ? 1 : 0;
            }
            assertThat(cut).isBetween(10, 90);
        }
    }

    /**
     * A packet to the VIP is forwarded to the other side, which treats it as a reply and rewrites its source to the
     * VIP.
     */
    @Test
    void itsServicesRewriteAllOfTheirTrafficOnBothSides() {
        var services = new WarmUpServices(new Counters(), new IcmpErrorLimit(), 7);
        var traffic = new WarmUpTraffic(WarmUpServices.VIPS);
        try (var batch = new PacketBatch(16, 65_535)) {
            for (int i = 0; i < 200; i++) {
                if (i % 64 == 0) {
                    services.open(batch, i);
                }
                traffic.fill(batch, 1);
                IpCheck.check(batch, 0);
                assertThat(services.here().outbound(batch, 0, 7, i)).isEqualTo(Verdict.REWRITTEN);
                assertThat(IpHeader.destination(batch.memory(), batch.start(0))).isIn(WarmUpTraffic.THERE);
                services.there().inbound(batch, 0, 7, i);
                assertThat(IpHeader.source(batch.memory(), batch.start(0))).isIn(WarmUpServices.VIPS);
            }
        }
    }
}
