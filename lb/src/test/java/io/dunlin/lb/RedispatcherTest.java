package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.TARGET;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.SYN;
import static io.dunlin.lb.TestPackets.tcp;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedispatcherTest extends RedispatchFixture {
    record Sent(AddressPort from, AddressPort to, int flags) {}

    @Test
    void aRefusedSynGoesToAnotherBackendWithItsOptions() {
        var syn = Memory.of(tcp(CLIENT, VIP, SYN, 999, 0, 4));
        syn.u8(Ipv4Header.LENGTH + TcpHeader.DATA_OFFSET, 6 << 4);
        syn.i32(Ipv4Header.LENGTH + TcpHeader.LENGTH, 0x0204_0500);
        bench.out(syn.toArray());
        assertThat(refuse(ONE, CLIENT)).isEqualTo(Verdict.DROPPED);
        assertThat(bench.batch.dropReason(0)).isEqualTo(DropReason.SERVICE_REDISPATCHED);
        assertThat(after(0)).containsExactly(new Sent(CLIENT, TWO, SYN));
        assertThat(bench.bytes()).endsWith(2, 4, 5, 0);
        assertThat(avoided()).isEmpty();

        assertThat(accept(TWO, CLIENT)).isEqualTo(Verdict.REWRITTEN);
        assertThat(bench.source()).isEqualTo(VIP);
        assertConnectedTo(TWO);
        assertThat(avoided()).containsExactly("web.1 [8080/tcp (refused)]");
        assertThat(bench.counters.get(Counter.SYNS_REDISPATCHED)).isOne();
        assertThat(bench.services.getPlain().flows(BalancerFixture.VNI, "web", "web.1"))
                .isZero();
        assertThat(after(1000)).isEmpty();
        assertThat(redispatcher.isPending()).isFalse();
    }

    @Test
    void aSilentBackendIsAvoidedOnceItsAnswerIsOverdue() {
        syn(CLIENT);
        assertThat(after(499)).isEmpty();
        assertThat(after(1)).containsExactly(new Sent(CLIENT, TWO, SYN));
        accept(TWO, CLIENT);
        assertThat(after(1000)).isEmpty();
        assertThat(avoided()).isEmpty();
        after(200);
        assertThat(avoided()).containsExactly("web.1 [8080/tcp (no answer)]");
        after(10_000);
        assertThat(avoided()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ifTwoBackendsAnswerTheClientSeesOneAndTheOtherIsReset(boolean isFirstFaster) {
        syn(CLIENT);
        after(500);
        AddressPort winner = isFirstFaster ? ONE : TWO;
        AddressPort loser = isFirstFaster ? TWO : ONE;
        assertThat(accept(winner, CLIENT)).isEqualTo(Verdict.REWRITTEN);
        assertThat(accept(loser, CLIENT)).isEqualTo(Verdict.DROPPED);
        assertThat(after(0)).containsExactly(new Sent(CLIENT, loser, RST | ACK));
        assertThat(TcpHeader.sequence(bench.batch.memory(), bench.batch.transport(0)))
                .isEqualTo(1000);
        assertThat(accept(winner, CLIENT)).as("a retransmission").isEqualTo(Verdict.REWRITTEN);
        assertConnectedTo(winner);
        assertThat(after(3000)).isEmpty();
        assertThat(avoided()).isEmpty();
    }

    @Test
    void aSlowPathKeepsItsTurnsOnceItsDelayIsKnown() {
        syn(CLIENT);
        after(700);
        accept(ONE, CLIENT);
        connect(Set.of());
        connect(Set.of());
        assertThat(syn(newClient())).isEqualTo(ONE);
        assertThat(after(900)).isEmpty();
    }

    @Test
    void anAvoidedBackendGetsOneTrialEachSecondAndReturnsToAnExactRoundRobin() {
        assertThat(attempts(100, Set.of(ONE))).containsEntry(ONE, 1).containsEntry(TWO, 50);
        after(1000);
        assertThat(attempts(100, Set.of(ONE))).containsEntry(ONE, 1);
        after(1000);
        assertThat(attempts(99, Set.of()).values()).containsExactly(33, 33, 33);
        assertThat(avoided()).isEmpty();
    }

    @Test
    void otherPortsAndUdpStillUseAnAvoidedBackend() {
        bench.change(web ->
                web.port(ServicePort.tcp(81)).port(ServicePort.udp(TARGET)).preferLocal());
        assertThat(connect(Set.of(ONE)))
                .as("a remote backend replaces the local one")
                .hasSize(2);
        bench.out(tcp(CLIENT, new AddressPort(VIP.address(), 81), SYN));
        assertThat(bench.destination().address()).isEqualTo(ONE.address());
        bench.out(TestPackets.udp(CLIENT, new AddressPort(VIP.address(), TARGET), 1));
        assertThat(bench.destination()).isEqualTo(ONE);
    }

    @Test
    void clientHashUsesTheBackendThatWouldFollowARemovalAndThenReturns() {
        bench.change(web -> web.strategy(Strategy.CLIENT_HASH));
        AddressPort own = connect(Set.of()).getLast();
        AddressPort second = connect(Set.of(own)).getLast();
        assertThat(attempts(20, Set.of(own))).containsOnlyKeys(second);
        after(1000);
        assertThat(attempts(20, Set.of())).containsOnlyKeys(own);
        bench.change(web -> web.backends(web.backends().stream()
                .filter(each -> !each.addresses().contains(own.address()))
                .toList()));
        assertThat(connect(Set.of())).containsExactly(second);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "9, 8"})
    void ifAllAttemptsAreRefusedTheClientIsRefusedAtOnce(int backends, int attempts) {
        bench.change(web -> web.backends(IntStream.rangeClosed(1, backends)
                .mapToObj(BalancerFixture::backend)
                .toList()));
        var tried = new ArrayList<AddressPort>();
        for (AddressPort to = syn(CLIENT);
                !to.equals(CLIENT);
                to = after(0).getFirst().to()) {
            assertThat(tried).doesNotContain(to);
            tried.add(to);
            refuse(to, CLIENT);
        }
        assertThat(tried).hasSize(attempts);
        assertThat(bench.bytes()).isEqualTo(tcp(VIP, CLIENT, RST | ACK, 0, 1000, 0));
        assertThat(avoided()).isEmpty();
    }

    @Test
    void ifAllAreSilentNoneIsAvoidedAndARetransmissionReachesEach() {
        connect(Set.of(ONE));
        syn(CLIENT);
        assertThat(after(3000)).extracting(Sent::flags).containsExactly(SYN, SYN);
        assertThat(avoided()).isEmpty();
        syn(CLIENT);
        assertThat(after(0)).extracting(Sent::to).hasSize(2).contains(ONE);
        accept(ONE, CLIENT);
        assertConnectedTo(ONE);
    }

    @Test
    void aPausedBackendOutweighsARefusalOnAnyPortAndForAnyTime() {
        bench.change(web -> web.withoutBackend("web.3"));
        refuse(syn(CLIENT), CLIENT);
        assertThat(after(20_000)).containsExactly(new Sent(CLIENT, TWO, SYN));
        assertThat(accept(TWO, CLIENT)).isEqualTo(Verdict.REWRITTEN);
        assertConnectedTo(TWO);
    }

    /** An answer that passed untranslated would be reset, and a duplicate of it could then win the connection. */
    @Test
    void everyAttemptStaysValidWhileTheClientWaits() {
        syn(CLIENT);
        after(20_000);
        assertThat(accept(TWO, CLIENT)).isEqualTo(Verdict.REWRITTEN);
        assertConnectedTo(TWO);
        after(5000);
        assertThat(redispatcher.isPending()).isFalse();
    }

    @Test
    void anAttemptStaysValidWhenARetransmissionGoesElsewhere() {
        syn(CLIENT);
        makeSecondTheLastResort(BalancerFixture.backend(1).draining(Long.MAX_VALUE));
        assertThat(syn(CLIENT)).isEqualTo(TWO);
        assertThat(accept(ONE, CLIENT)).isEqualTo(Verdict.REWRITTEN);
        assertConnectedTo(ONE);
    }

    @Test
    void aWaitingClientReachesABackendThatHasBegunToListen() {
        bench.change(web -> web.withoutBackend("web.3"));
        refuse(syn(CLIENT), CLIENT);
        after(3000);
        assertThat(syn(CLIENT)).isEqualTo(TWO);
        assertThat(after(0)).containsExactly(new Sent(CLIENT, ONE, SYN));
        accept(ONE, CLIENT);
        assertConnectedTo(ONE);
    }

    @Test
    void theLastResortGetsOnlyWhatNoHealthyBackendTakes() {
        makeSecondTheLastResort(BalancerFixture.backend(1));
        assertThat(attempts(10, Set.of())).containsOnlyKeys(ONE);
        assertThat(isSecondHeard()).isFalse();
        syn(CLIENT);
        assertThat(after(1400)).as("while the healthy one is only slow").isEmpty();
        assertThat(after(200)).containsExactly(new Sent(CLIENT, TWO, SYN));
        assertThat(connect(Set.of(ONE))).containsExactly(ONE, TWO);
        assertThat(isSecondHeard()).isTrue();
    }

    @Test
    void theLastResortServesAloneUntilItsDeadline() {
        makeSecondTheLastResort(BalancerFixture.backend(1).draining(Long.MAX_VALUE));
        assertThat(attempts(10, Set.of())).containsOnlyKeys(TWO);
        assertThat(syn(CLIENT)).isEqualTo(TWO);
        assertThat(after(20_000)).isEmpty();
        assertThat(syn(CLIENT)).isEqualTo(TWO);
        after(40_000);
        assertThat(bench.out(tcp(newClient(), VIP, SYN))).isEqualTo(Verdict.ANSWERED);
    }

    @Test
    void aClientOfTheOnlyBackendMovesToItsReplacement() {
        bench.change(web -> web.backends(List.of(BalancerFixture.backend(1))));
        syn(CLIENT);
        bench.change(web -> web.backends(List.of(BalancerFixture.backend(2))));
        assertThat(bench.sweepAll()).isZero();
        assertThat(syn(CLIENT)).isEqualTo(TWO);
    }

    @Test
    void aClientOfTheLastResortFindsANewBackendBeforeItsNextRetransmission() {
        makeSecondTheLastResort();
        syn(CLIENT);
        assertThat(after(12_000)).isEmpty();
        makeSecondTheLastResort(BalancerFixture.backend(1));
        assertThat(after(5000)).containsExactly(new Sent(CLIENT, ONE, SYN));
    }

    private void makeSecondTheLastResort(Backend... others) {
        Backend second = BalancerFixture.backend(2)
                .draining(bench.now + Duration.ofMinutes(1).toNanos());
        Service web = BalancerFixture.WEB.backends(List.of(others)).backend(second);
        bench.services.set(bench.services
                .get()
                .with(edit -> edit.putService(web, Map.of(second, Readiness.READY.asLastResort()))));
    }

    private boolean isSecondHeard() {
        return bench.services.get().hasHeardFrom(BalancerFixture.VNI, "web", "node-02", bench.now);
    }

    @Test
    void clientHashOutlastsTwoLostPacketsButNotADeadBackend() {
        bench.change(web -> web.strategy(Strategy.CLIENT_HASH));
        AddressPort own = syn(CLIENT);
        assertThat(after(3400)).isEmpty();
        AddressPort second = after(100).getFirst().to();
        accept(second, CLIENT);
        assertThat(connect(Set.of())).containsExactly(second);

        after(1000);
        assertThat(syn(newClient())).as("a trial").isEqualTo(own);
        assertThat(after(500)).extracting(Sent::to).containsExactly(second);
    }

    @Test
    void aDenialReachesTheClient() {
        syn(CLIENT);
        after(500);
        var denial = Memory.of(tcp(TWO, CLIENT, RST | ACK, 0, 1000, 0));
        denial.u16(Ipv4Header.LENGTH + TcpHeader.URGENT_POINTER, Redispatcher.FINAL_REFUSAL);
        assertThat(bench.in(denial.toArray())).isEqualTo(Verdict.REWRITTEN);
        assertThat(bench.source()).isEqualTo(VIP);
        assertThat(after(3000)).isEmpty();
        assertThat(avoided()).isEmpty();
    }

    @Test
    void aSynWithDataIsNotRepeatedAndNeitherIsOneThatTheClientHasReset() {
        bench.out(tcp(newClient(), VIP, SYN, 999, 0, 10));
        syn(CLIENT);
        bench.out(tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertThat(after(3000)).isEmpty();
    }

    @Test
    void aBackendThatIsRemovedDuringTheHandshakeIsReplaced() {
        syn(CLIENT);
        bench.change(web -> web.withoutBackend("web.1"));
        assertThat(bench.sweepAll()).isZero();
        accept(after(500).getFirst().to(), CLIENT);
        assertConnectedTo(TWO);
    }

    @Test
    void aClientThatIsABackendCanBeRedispatchedToItselfAndFromItself() {
        var second = new AddressPort(TWO.address(), 1);
        refuse(syn(second), second);
        var asVip = new AddressPort(VIP.address(), 1);
        assertThat(after(0)).containsExactly(new Sent(asVip, TWO, SYN));
        assertThat(bench.out(tcp(TWO, asVip, RST | ACK, 0, 1000, 0))).isEqualTo(Verdict.DROPPED);
        assertThat(accept(after(0).getFirst().to(), second)).isEqualTo(Verdict.REWRITTEN);
    }

    @Test
    void anotherWorkerCanReceiveTheRefusalOverIpv6() {
        var other = new BalancerFixture(bench);
        other.balancer.enableRedispatch(1);
        other.out(tcp(BalancerFixture.CLIENT6, BalancerFixture.VIP6, SYN, 999, 0, 0));
        refuse(other.destination(), BalancerFixture.CLIENT6);
        assertThat(after(0)).extracting(Sent::to).containsExactly(AddressPort.of("fd00::12", TARGET));
    }

    @Test
    void aFloodOfSynsIsForwardedButOnlyTrackedUpToTheLimit() {
        for (int i = 0; i < 10_000; i++) {
            syn(newClient());
        }
        assertThat(bench.counters.get(Counter.SYNS_UNTRACKED)).isEqualTo(10_000 - 4096 / 8 * 7);
        assertThat(after(7000).size()).isLessThanOrEqualTo(2 * 4096);
        assertThat(attempts(3, Set.of(ONE))).containsEntry(ONE, 1);
        after(30_000);
        bench.sweepAll();
        after(5000);
        assertThat(redispatcher.isPending()).isFalse();
    }
}
