package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.ClusterStats.Refusal;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which VTEP address a node record yields, and which peer owns a port that several have announced. */
class PeerVtepsTest {
    private static final int PORT = 4789;
    private static final IpAddress OWN = IpAddress.parse("192.0.2.1");
    private static final IpAddress HOST = IpAddress.parse("192.0.2.2");
    private static final IpAddress A = StandInAddress.of("a");
    private static final IpAddress B = StandInAddress.of("b");

    private final RejectionLog rejections = new RejectionLog("me");
    private final PeerVteps ordinary = new PeerVteps(OWN, OWN, PORT, PORT, rejections);
    private final PeerVteps onFreePort = new PeerVteps(OWN, OWN, PORT, 46_100, rejections);
    private Map<IpAddress, InetSocketAddress> published = Map.of();

    private static Row row(String owner, long generation, NodeRecord record) {
        return new Row(NodeRecord.TABLE, owner, record.encode(), owner, generation, 1);
    }

    private static Row row(String owner, long generation, IpAddress address, int port) {
        return row(owner, generation, NodeRecord.of(PORT, address, port, 1));
    }

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(HOST.toInetAddress(), port);
    }

    private Map<IpAddress, InetSocketAddress> standIns() {
        ordinary.publish(standIns -> published = standIns);
        return published;
    }

    @Test
    void aNodeKeepsItsStandInWhenItsPortChangesAndLosesItOnTheClustersPort() {
        assertThat(ordinary.announced(row("a", 1, HOST, 46_000))).isEqualTo(A);
        assertThat(standIns()).isEqualTo(Map.of(A, at(46_000)));
        assertThat(ordinary.announced(row("a", 2, HOST, 46_002))).isEqualTo(A);
        assertThat(standIns()).isEqualTo(Map.of(A, at(46_002)));
        assertThat(ordinary.announced(row("a", 3, HOST, PORT))).isEqualTo(HOST);
        assertThat(standIns()).isEmpty();
    }

    @Test
    void aPortBelongsToTheNewestLiveNodeThatAnnouncesIt() {
        ordinary.announced(row("b", 2, HOST, 46_000));
        ordinary.announced(row("a", 1, HOST, 46_000));
        assertThat(standIns()).containsOnlyKeys(B);
        ordinary.failed("b");
        assertThat(standIns()).containsOnlyKeys(A);
        ordinary.forget("a");
        assertThat(standIns()).as("a failed node's data path may still work").containsOnlyKeys(B);
    }

    @Test
    void inASwarmNodesThatAnnounceOneAddressKeepTheirOwnVteps() {
        ordinary.identifyByName();
        assertThat(ordinary.announced(row("a", 1, HOST, PORT))).isEqualTo(A);
        assertThat(ordinary.announced(row("b", 2, HOST, PORT))).isEqualTo(B);

        assertThat(standIns()).containsExactly(Map.entry(B, at(0)), Map.entry(A, at(0)));
        assertThat(ordinary.listenerOf("a", A)).isEqualTo(at(PORT));
        assertThat(ordinary.freePortOf("a")).isNull();
        assertThat(rejections.counts()).isEqualTo(Map.of(Refusal.VTEP, 1L));
    }

    @Test
    void theOwnAddressIsSharedOnlyIfOneOfTheNodesIsOnAFreePort() {
        assertThat(ordinary.announced(row("a", 1, OWN, 46_000))).isEqualTo(A);
        assertThat(onFreePort.announced(row("a", 1, OWN, PORT))).isEqualTo(OWN);
        assertThat(ordinary.announced(row("a", 2, OWN, PORT))).isNull();
        assertThat(rejections.counts()).isEqualTo(Map.of(Refusal.VTEP, 1L));
    }

    @Test
    void aStandInAddressCannotBeAnnounced() {
        IpAddress own = IpAddress.parse("fd00::1");
        var vteps = new PeerVteps(own, own, PORT, PORT, rejections);

        assertThat(vteps.announced(row("a", 1, B, PORT))).isNull();
        assertThat(vteps.announced(row("a", 1, B, 46_000))).isNull();
        assertThat(vteps.announced(row("a", 1, HOST, 46_000)))
                .as("another IP version")
                .isNull();
    }

    @Test
    void aFreePortOutsideTheRangeIsRejected() {
        for (int port : new int[] {45_999, 47_000, 49_152}) {
            assertThat(ordinary.announced(row("a", 1, HOST, port))).isNull();
        }
        assertThat(standIns()).isEmpty();
        assertThat(ordinary.announced(row("a", 1, HOST, 46_999))).isEqualTo(A);
        assertThat(rejections.counts()).isEqualTo(Map.of(Refusal.PORT, 3L));
    }

    @Test
    void takingThePortOfALiveNodeIsCounted() {
        ordinary.announced(row("a", 1, HOST, 46_000));
        ordinary.announced(row("a", 2, HOST, 46_000));
        ordinary.announced(row("b", 3, HOST, 46_002));
        ordinary.failed("b");
        ordinary.announced(row("c", 4, HOST, 46_002));
        assertThat(rejections.counts()).isEmpty();

        ordinary.announced(row("d", 5, HOST, 46_000));
        assertThat(rejections.counts()).isEqualTo(Map.of(Refusal.VTEP, 1L));
    }

    private static Row withPaths(String owner, IpAddress address, boolean isOutboundOnly) {
        var paths = new NodeRecord.Paths(Bytes.wrap(new byte[32]), isOutboundOnly, false, true, 1500, List.of());
        return row(owner, 1, NodeRecord.of(PORT, address, PORT, 1).with(paths));
    }

    @Test
    void peersThatOnlyAPathCanReachGetStandInsIfThisNodeSupportsPaths() {
        IpAddress six = IpAddress.parse("2001:db8::6");
        assertThat(ordinary.announced(withPaths("a", HOST, true))).isNull();
        assertThat(ordinary.announced(withPaths("b", six, false))).isNull();

        ordinary.enablePaths(() -> false);
        assertThat(ordinary.announced(withPaths("a", HOST, true))).isEqualTo(A);
        assertThat(ordinary.announced(withPaths("b", six, false))).isEqualTo(B);
        assertThat(ordinary.announced(withPaths("c", HOST, false))).isEqualTo(HOST);
        assertThat(ordinary.announced(withPaths("twin", OWN, false))).isNull();
        assertThat(ordinary.announced(row("released", 1, six, PORT))).isNull();
        assertThat(standIns()).as("none of them is on a free port").isEmpty();

        var peers = new ArrayList<AnnouncedPeer>();
        ordinary.failed("b");
        ordinary.forget("c");
        ordinary.publishPaths(peers::addAll);
        ordinary.publishPaths(peers::addAll);
        assertThat(peers)
                .extracting(peer ->
                        peer.name() + " " + peer.listens().size() + " " + peer.isDirect() + " " + peer.hasFailed())
                .containsExactlyInAnyOrder("a 0 false false", "b 1 false true");
    }

    @Test
    void anOutboundOnlyNodeDoesNotMistakeAPeerWithItsPrivateAddressForItself() {
        onFreePort.enablePaths(() -> true);
        assertThat(onFreePort.announced(withPaths("a", OWN, false))).isEqualTo(A);
        assertThat(onFreePort.announced(withPaths("b", OWN, true))).isEqualTo(B);
    }
}
