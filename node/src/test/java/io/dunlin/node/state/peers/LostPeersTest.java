package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Versions;
import io.dunlin.node.platform.PortProbes.Answer;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LostPeersTest {
    private static final Vni VNI = new Vni(7);
    private static final IpAddress PEER = IpAddress.parse("10.0.0.2");
    private static final IpAddress VIP = IpAddress.parse("10.0.0.100");
    private static final Row JVM = row(true, 1);

    private final FakeNode node = new FakeNode();
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private long now;
    private final LostPeers lost =
            new LostPeers("self", node, node::dial, () -> now, (_, check) -> scheduled.add(check));

    @Test
    void aPausedNodeMayBeAliveUntilItHasHadTimeToReturn() {
        node.connected.clear();
        node.isSuspected = true;
        node.isPaused = true;
        fail(JVM);
        assertThat(lost.mayBeAlive()).as("before the first dial").containsExactly("other");
        pass(600);
        node.isPaused = false;
        pass(LostPeers.RETURN_TIME.toSeconds() - 1);
        assertThat(lost.mayBeAlive()).containsExactly("other");
        pass(1);
        assertThat(lost.mayBeAlive()).isEmpty();
    }

    @Test
    void aSilentNodeIsDialedOnlyOnceWhileNobodyUsesIt() {
        node.connected.clear();
        node.isSuspected = true;
        fail(JVM);
        pass(60);
        assertThat(node.dials).isOne();
        assertThat(lost.mayBeAlive()).isEmpty();
    }

    @Test
    void trafficOutweighsARefusal() {
        node.refuses = true;
        node.silence = 0;
        fail(JVM);
        pass(30);
        node.silence = Long.MAX_VALUE;
        node.isHeard = true;
        pass(30);
        assertThat(node.connected).containsExactly(PEER);
        node.isHeard = false;
        pass(1);
        assertThat(node.connected).isEmpty();
    }

    @Test
    void aRefusalEndsTheGracePeriodOfFlowsThroughAVirtualIp() {
        node.connected.clear();
        node.keepsFlows = true;
        fail(JVM);
        pass(5);
        assertThat(node.keepsFlows).isTrue();

        node.refuses = true;
        pass(LostPeers.MAX_DIAL_INTERVAL.toSeconds());
        assertThat(node.keepsFlows).isFalse();
    }

    @Test
    void aFailedNodeIsResetOnlyOnceItsHostRefuses() {
        fail(JVM);
        pass(60);
        assertThat(node.connected).containsExactly(PEER);
        assertThat(node.dials).isBetween(15, 20);

        node.refuses = true;
        pass(LostPeers.MAX_DIAL_INTERVAL.toSeconds());
        assertThat(node.connected).isEmpty();
        assertThat(scheduled).isEmpty();
    }

    @Test
    void anEndpointWithTheKernelsTcpOutlivesItsNode() {
        node.refuses = true;
        fail(row(false, 1));
        learn(new RowChange.Removed(row(false, 1), Cause.OWNER_LEFT));
        learn(new RowChange.Updated(row(false, 1), row(false, 2)));
        assertThat(scheduled).isEmpty();
    }

    @Test
    void anEndpointWithTheKernelsTcpIsResetOnlyIfItsRunningNodeHasDetachedItForGood() {
        for (long stoppedOrRestarted : List.of(0L, 2L)) {
            learn(new RowChange.Removed(row(false, 1), Cause.REMOVED));
            node.generation = stoppedOrRestarted;
            pass(60);
            assertThat(node.connected).containsExactly(PEER);
        }

        node.generation = 1;
        learn(new RowChange.Removed(row(false, 1), Cause.REMOVED));
        pass(LostPeers.REATTACH_TIME.toSeconds() - 1);
        node.isLive = true;
        pass(60);
        assertThat(node.connected).as("after it was attached again").containsExactly(PEER);

        node.isLive = false;
        learn(new RowChange.Removed(row(false, 1), Cause.REMOVED));
        pass(LostPeers.REATTACH_TIME.toSeconds());
        assertThat(node.connected).isEmpty();
        assertThat(scheduled).isEmpty();
    }

    @Test
    void anEndpointThatWasWithdrawnOrHasLeftIsReset() {
        for (Cause cause : List.of(Cause.REMOVED, Cause.OWNER_LEFT)) {
            node.connected.add(PEER);
            learn(new RowChange.Removed(JVM, cause));
            pass(1);
            assertThat(node.connected).isEmpty();
        }
        assertThat(node.dials).isZero();
    }

    @Test
    void theConnectionsToARestartedEndpointAndItsServicesAreOnlyProbed() {
        node.isLive = true;
        learn(new RowChange.Updated(JVM, row(true, 2)));
        pass(60);
        assertThat(node.probes).hasSize(LostPeers.PROBES).containsOnly(Set.of(PEER, VIP));
        assertThat(node.connected).containsExactly(PEER);
        assertThat(scheduled).isEmpty();
    }

    @Test
    void aNodeThatReturnsWithoutTheEndpointIsReset() {
        fail(JVM);
        node.isClaimed = false;
        expire(Member.State.ALIVE);
        pass(1);
        assertThat(node.connected).isEmpty();
    }

    @Test
    void aNodeThatIsForgottenAfterALongSilenceIsNotReset() {
        fail(JVM);
        node.isClaimed = false;
        expire(Member.State.DEAD);
        pass(60);
        assertThat(node.connected).containsExactly(PEER);
    }

    @Test
    void aNodeThatReturnsAndFailsAgainBetweenTwoChecksIsNotReset() {
        fail(JVM);
        expire(Member.State.ALIVE);
        fail(JVM);
        pass(60);
        assertThat(node.connected).containsExactly(PEER);
    }

    @Test
    void aNodeIsNotDialedWithoutConnectionsOrADirectRoute() {
        node.connected.clear();
        fail(JVM);
        pass(1);
        assertThat(scheduled).isEmpty();

        node.connected.add(PEER);
        node.canDial = false;
        fail(JVM);
        pass(60);
        assertThat(node.dials).isZero();
    }

    @Test
    void aBackendWithTheKernelsTcpIsAwaitedOnceItsHostRefusesTheGossipPort() {
        var backend = new EndpointRecord(VNI, 0, List.of(PEER), ServiceRole.of("web", 1));
        node.isSuspected = true;
        fail(new Row(EndpointRecord.TABLE, RowKey.of(VNI, "peer"), backend.encode(), "other", 1, 1));
        pass(5);
        assertThat(node.dials).as("without flows").isZero();
        node.keepsFlows = true;
        pass(5);
        assertThat(node.isAwaited).as("while the host is silent").isFalse();

        node.refuses = true;
        pass(5);
        assertThat(node.isAwaited).isTrue();
        assertThat(node.keepsFlows).isTrue();
        assertThat(node.connected).containsExactly(PEER);
        assertThat(scheduled).isEmpty();
    }

    @Test
    void theChecksContinueAfterALackOfDescriptors() {
        node.refuses = true;
        node.hasDescriptors = false;
        fail(JVM);
        assertThatThrownBy(() -> pass(1)).isInstanceOf(UncheckedIOException.class);

        node.hasDescriptors = true;
        pass(1);
        assertThat(node.connected).isEmpty();
    }

    private static Row row(boolean hasUserSpaceTcp, long generation) {
        var record = new EndpointRecord(VNI, 0, List.of(PEER), null, List.of(), "", Map.of(), hasUserSpaceTcp);
        return new Row(EndpointRecord.TABLE, RowKey.of(VNI, "peer"), record.encode(), "other", generation, 1);
    }

    private void fail(Row row) {
        node.state = Member.State.DEAD;
        node.isClaimed = true;
        learn(new RowChange.Removed(row, Cause.OWNER_FAILED));
    }

    private void expire(Member.State state) {
        node.state = state;
        lost.learn(List.of(new Update.OwnerExpired(EndpointRecord.TABLE, "other")));
    }

    private void learn(RowChange change) {
        lost.learn(List.of(new Update.Changed(change)));
    }

    private void pass(long checks) {
        for (int i = 0; i < checks && !scheduled.isEmpty(); i++) {
            now += LostPeers.INTERVAL.toNanos();
            scheduled.remove().run();
        }
    }

    private static final class FakeNode implements LostPeers.Node {
        final Set<IpAddress> connected = new HashSet<>(Set.of(PEER));
        final List<Set<IpAddress>> probes = new ArrayList<>();
        Member.State state = Member.State.ALIVE;
        boolean canDial = true;
        boolean isAwaited;
        boolean hasDescriptors = true;
        boolean isClaimed;
        boolean isLive;
        boolean refuses;
        boolean keepsFlows;
        boolean isSuspected;
        boolean isPaused;
        boolean isHeard;
        long silence = Long.MAX_VALUE;
        long generation = 1;
        int dials;

        @Override
        public boolean isSuspected(String owner, EndpointRecord endpoint) {
            return isSuspected || keepsFlows;
        }

        @Override
        public boolean isHeardSince(String owner, EndpointRecord endpoint, long sinceNanos) {
            return isHeard;
        }

        @Override
        public boolean hasFlows(String owner, EndpointRecord endpoint) {
            return keepsFlows;
        }

        @Override
        public void giveUp(String owner, EndpointRecord endpoint) {
            keepsFlows = false;
        }

        @Override
        public void awaitRestart(String owner, EndpointRecord endpoint, long failedNanos) {
            isAwaited = true;
        }

        @Override
        public Optional<Member> member(String name) {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7946);
            return Optional.of(new Member(name, address, Bytes.EMPTY, new Versions(1, 5, 2, 0, 0, 0), state));
        }

        @Override
        public long generation(String name) {
            return generation;
        }

        @Override
        public boolean canDial(Member member) {
            return canDial;
        }

        @Override
        public boolean isClaimed(Vni vni, IpAddress address) {
            return isClaimed;
        }

        @Override
        public boolean isLive(Vni vni, IpAddress address) {
            return isLive;
        }

        @Override
        public List<IpAddress> virtualIps(EndpointRecord endpoint) {
            return List.of(VIP);
        }

        @Override
        public Map<IpAddress, Long> connectedPeers(Vni vni) {
            return connected.stream().collect(Collectors.toMap(each -> each, _ -> silence));
        }

        Map<InetSocketAddress, Answer> dial(Set<InetSocketAddress> ports) throws IOException {
            if (!hasDescriptors) {
                throw new IOException("Too many open files");
            }
            dials += ports.size();
            return ports.stream()
                    .filter(_ -> refuses || isPaused)
                    .collect(Collectors.toMap(port -> port, _ -> refuses ? Answer.REFUSED : Answer.PAUSED));
        }

        @Override
        public void probe(Vni vni, Set<IpAddress> peers) {
            probes.add(peers);
        }

        @Override
        public void reset(Vni vni, Set<IpAddress> peers) {
            connected.removeAll(peers);
        }
    }
}
