package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.TARGET;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.BalancerFixture.backend;
import static io.dunlin.lb.BalancerFixture.backendEnd;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.SYN;
import static io.dunlin.lb.TestPackets.tcp;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.lb.RedispatcherTest.Sent;
import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests redispatching with retransmissions, stray segments, changing services and scarce resources. */
class HandshakeTest extends RedispatchFixture {
    private static final AddressPort THREE = backendEnd(3, TARGET);

    @Test
    void aClientThatWasMovedToASilentBackendStillFindsANewOne() {
        bench.change(web -> web.withoutBackend("web.3"));
        refuse(syn(CLIENT), CLIENT);
        assertThat(after(3000)).containsExactly(new Sent(CLIENT, TWO, SYN));
        bench.change(web -> web.backend(backend(3)));
        assertThat(after(2000)).containsExactly(new Sent(CLIENT, THREE, SYN));
        accept(THREE, CLIENT);
        assertConnectedTo(THREE);
    }

    @Test
    void aRetransmissionDoesNotPostponeTheNextAttempt() {
        syn(CLIENT);
        after(400);
        syn(CLIENT);
        assertThat(after(99)).isEmpty();
        assertThat(after(1)).containsExactly(new Sent(CLIENT, TWO, SYN));
    }

    @Test
    void aRetransmissionIsCopiedAtOnceButNotToADrainingBackend() {
        refuse(syn(CLIENT), CLIENT);
        after(0);
        syn(CLIENT);
        assertThat(after(0)).containsExactly(new Sent(CLIENT, TWO, SYN));
        bench.change(web -> web.backend(backend(2).draining(Long.MAX_VALUE)));
        syn(CLIENT);
        assertThat(after(0)).isEmpty();
    }

    @Test
    void aRetransmissionKeepsAllAttemptsAtTheirLimit() {
        bench.change(web -> web.backends(
                IntStream.rangeClosed(1, 9).mapToObj(BalancerFixture::backend).toList()));
        syn(CLIENT);
        List<Sent> copies = after(4000);
        syn(CLIENT);
        assertThat(after(0)).hasSize(7).isEqualTo(copies);
    }

    @Test
    void aNewConnectionFromTheSamePortStartsOver() {
        syn(CLIENT);
        after(500);
        bench.out(tcp(CLIENT, VIP, SYN, 7000, 0, 0));
        assertThat(after(499)).isEmpty();
        assertThat(after(1)).extracting(Sent::flags).containsExactly(SYN);
    }

    @ParameterizedTest
    @ValueSource(ints = {ACK, SYN, RST})
    void aSegmentThatAnswersNoSynDoesNotMoveTheFlow(int flags) {
        syn(CLIENT);
        after(500);
        assertThat(bench.in(tcp(TWO, CLIENT, flags, 4999, 1000, 0))).isEqualTo(Verdict.PASSED);
        assertThat(accept(ONE, CLIENT)).isEqualTo(Verdict.REWRITTEN);
    }

    @Test
    void theAnswerToADirectConnectionPasses() {
        syn(CLIENT);
        assertThat(accept(ONE, newClient())).isEqualTo(Verdict.PASSED);
    }

    @Test
    void aBackendWhosePortsAnotherFlowHasTakenGetsAResetThatAcknowledgesItsAnswer() {
        bench.change(web -> web.port(ServicePort.tcp(81).to(TARGET)));
        syn(CLIENT);
        after(500);
        bench.out(tcp(CLIENT, new AddressPort(VIP.address(), 81), SYN, 7000, 0, 0));
        assertThat(bench.destination()).isEqualTo(TWO);
        assertThat(accept(TWO, CLIENT)).isEqualTo(Verdict.DROPPED);
        assertThat(after(0)).contains(new Sent(CLIENT, TWO, RST | ACK));
        assertThat(bench.bytes()).isEqualTo(tcp(CLIENT, TWO, RST | ACK, 1000, 5000, 0));
    }

    @Test
    void aDenialIsHiddenOnceAnotherBackendHasAccepted() {
        syn(CLIENT);
        after(500);
        accept(ONE, CLIENT);
        assertThat(deny(TWO)).isEqualTo(Verdict.DROPPED);
        assertConnectedTo(ONE);
    }

    @Test
    void aDenialEndsTheHandshake() {
        deny(syn(CLIENT));
        assertThat(bench.shardOf(CLIENT).handshakes().size()).isZero();
    }

    @Test
    void aConnectionThatAllRefuseIsForgottenLikeAClosedOne() {
        refuse(syn(CLIENT), CLIENT);
        refuse(after(0).getFirst().to(), CLIENT);
        refuse(after(0).getFirst().to(), CLIENT);
        assertThat(after(11_000)).containsExactly(new Sent(VIP, CLIENT, RST | ACK));
        assertThat(bench.shardOf(CLIENT).handshakes().size()).isZero();
        bench.sweepAll();
        assertThat(bench.flows.size()).isZero();
    }

    @Test
    void aClientThatGivesUpEndsTheHandshake() {
        syn(CLIENT);
        bench.out(tcp(CLIENT, VIP, RST, 1000, 0, 0));
        after(500);
        assertThat(bench.shardOf(CLIENT).handshakes().size()).isZero();
    }

    @Test
    void theRemovalOfTheVipEndsTheHandshakeAndTheTranslation() {
        syn(CLIENT);
        bench.change(Service::dnsRoundRobin);
        assertThat(after(500)).isEmpty();
        assertThat(bench.shardOf(CLIENT).handshakes().size()).isZero();
        assertThat(accept(ONE, CLIENT)).isEqualTo(Verdict.PASSED);
    }

    @Test
    void whatDoesNotFitInABatchFollowsAtOnce() {
        try (var small = new PacketBatch(1, 1500)) {
            syn(CLIENT);
            after(1000);
            syn(CLIENT);
            assertThat(after(0, small)).extracting(Sent::to).containsExactlyInAnyOrder(TWO, THREE);
            syn(newClient());
            syn(newClient());
            assertThat(after(500, small)).hasSize(2);
        }
    }

    @Test
    void clientsThatWaitLongKeepOnlyHalfOfTheHandshakes() {
        bench.change(_ -> BalancerFixture.WITH_ALL_PORTS);
        fillHandshakes();
        after(20_000);
        assertThat(bench.shardOf(CLIENT).handshakes().size()).isEqualTo(Handshakes.CAPACITY / 2);
    }

    @Test
    void aSynTriesAnotherBackendWhileAnotherNetworkHoldsAllTheHandshakesItCan() {
        bench.floodFromAnotherNetwork(500, client -> tcp(client, VIP, SYN));
        assertThat(bench.counters.get(Counter.SYNS_UNTRACKED)).isPositive();

        assertThat(connect(Set.of(ONE, TWO))).containsExactly(ONE, TWO, THREE);
    }

    @Test
    void aNetworkBeyondItsShareNeitherTakesNorCrowdsOutTheHandshakesOfAnother() {
        var handshakes = new Handshakes(1);
        Handshake quiet = Objects.requireNonNull(handshakes.claim(1, 0));
        quiet.key.set(1, IpProtocol.TCP, 0, 1, 1);
        quiet.isAccepted = true;
        for (int client = 0; client < Handshakes.CAPACITY; client++) {
            Handshake greedy = handshakes.claim(2, 0);
            if (greedy != null) {
                greedy.key.set(2, IpProtocol.TCP, 0, client % 20, client);
            }
        }

        assertThat(quiet.key.vni).isOne();
        assertThat(handshakes.isCrowdedBy(1)).isFalse();
        assertThat(handshakes.isCrowdedBy(2)).isTrue();
    }

    @Test
    void aSynThatCannotBeTrackedIsNeverATrial() {
        bench.change(_ -> BalancerFixture.WITH_ALL_PORTS.preferLocal());
        AddressPort local = backendEnd(1, VIP.port());
        connect(Set.of(local));
        after(1000);
        fillHandshakes();
        assertThat(syn(CLIENT)).isNotEqualTo(local);
        assertThat(syn(newClient())).isEqualTo(local);
    }

    @Test
    void aLateAnswerInAHairpinConnectionIsHidden() {
        var client = new AddressPort(ONE.address(), 1);
        syn(client);
        AddressPort asVip = bench.source();
        accept(after(500).getFirst().to(), client);
        assertThat(bench.out(tcp(ONE, asVip, SYN | ACK, 4999, 1000, 0))).isEqualTo(Verdict.DROPPED);
        assertThat(after(0)).containsExactly(new Sent(asVip, ONE, RST | ACK));
    }

    @Test
    void redispatchingWaitsForAWorkerThatHasLockedTheFlow() throws Exception {
        syn(CLIENT);
        assertWaitsForTheLock(() -> after(500));
    }

    @Test
    void aDirectSynWaitsForAWorkerThatHasLockedTheFlow() throws Exception {
        syn(CLIENT);
        assertWaitsForTheLock(() -> bench.out(tcp(CLIENT, ONE, SYN)));
    }

    private void assertWaitsForTheLock(Runnable step) throws Exception {
        var task = new FutureTask<>(step, true);
        FlowShard shard = bench.shardOf(CLIENT);
        shard.lock();
        Thread worker = Thread.ofPlatform().daemon().start(task);
        while (Stream.of(worker.getStackTrace()).noneMatch(HandshakeTest::isLocking)) {
            assertThat(task).as("a step that needs the lock").isNotDone();
        }
        shard.unlock();
        assertThat(task.get()).isTrue();
    }

    private static boolean isLocking(StackTraceElement frame) {
        return frame.getClassName().equals(FlowShard.class.getName())
                && frame.getMethodName().equals("lock");
    }

    /** All connections from one client port are in the same shard. */
    private void fillHandshakes() {
        for (int i = 0; i < Handshakes.CAPACITY; i++) {
            bench.out(tcp(CLIENT, new AddressPort(VIP.address(), 1000 + i), SYN));
        }
    }

    private Verdict deny(AddressPort backend) {
        var denial = Memory.of(tcp(backend, CLIENT, RST | ACK, 0, 1000, 0));
        denial.u16(Ipv4Header.LENGTH + TcpHeader.URGENT_POINTER, Redispatcher.FINAL_REFUSAL);
        return bench.in(denial.toArray());
    }
}
