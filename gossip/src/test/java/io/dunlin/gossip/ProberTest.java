package io.dunlin.gossip;

import static io.dunlin.gossip.ScriptedMember.SELF;
import static io.dunlin.gossip.ScriptedMember.addressOf;
import static io.dunlin.gossip.ScriptedMember.alive;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.IndirectPing;
import io.dunlin.gossip.wire.internal.Message.Nack;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows a probe of the silent member "b". Each test starts within a millisecond of the first ping. */
class ProberTest {
    private final ScriptedMember member = new ScriptedMember("b");
    private final SteppedClock clock = member.clock;
    private long startMillis;
    private long sequence;

    @BeforeEach
    void awaitTheFirstPing() {
        member.silent.add(addressOf("b"));
        for (int i = 0; i < 1_000 && member.sent.isEmpty(); i++) {
            clock.pass(1);
        }
        startMillis = member.sent.getFirst().millis();
        sequence = ((Ping) member.sent.getFirst().message()).sequence();
    }

    private List<Long> timesOf(Class<? extends Message> type) {
        return member.sent(type).stream()
                .map(sent -> sent.millis() - startMillis)
                .toList();
    }

    private void addHelper(String name, int protocolMax) {
        member.receive(new Alive(1, name, addressOf(name), Bytes.EMPTY, new Versions(1, protocolMax, 2, 0, 0, 0)));
    }

    @Test
    void aSilentMemberGetsThreePingsAndOneOverTcpBeforeItIsSuspected() {
        clock.pass(999);
        assertThat(timesOf(Ping.class)).containsExactly(0L, 250L, 500L);
        assertThat(member.streamPings)
                .extracting(ScriptedMember.StreamPing::timeoutNanos)
                .containsExactly(MILLISECONDS.toNanos(500));
        assertThat(member.sent(Suspect.class)).isEmpty();
        assertThat(member.events).isEmpty();

        clock.pass(1);
        assertThat(member.events).containsExactly("missed b", "suspected b");
    }

    @Test
    void anAckEndsThePingsAndImprovesTheLocalHealth() {
        member.receive(new Suspect(member.known(SELF).incarnation(), SELF, "b"), new Ack(sequence, Bytes.EMPTY));
        assertThat(member.protocol.health()).isOne();
        clock.pass(1_000);

        assertThat(timesOf(Ping.class)).containsExactly(0L, 1_000L);
        assertThat(member.protocol.health()).isZero();
        assertThat(member.events).isEmpty();
    }

    @Test
    void aLateAckIsReportedToTheRouterButPreventsTheSuspicion() {
        clock.pass(500);
        member.receive(new Ack(sequence, Bytes.EMPTY));
        clock.pass(500);

        assertThat(member.events).containsExactly("missed b");
    }

    @Test
    void aSuspectIsToldWithItsNextPing() {
        member.receive(new Ack(sequence, Bytes.EMPTY), new Suspect(5, "b", "c"));
        member.reset();
        clock.pass(1_000);

        assertThat(timesOf(Ping.class)).containsExactly(1_000L);
        assertThat(timesOf(Suspect.class)).containsExactly(1_000L);
    }

    @Test
    void onlyHealthyThirdMembersAreAskedForIndirectPings() {
        member.receive(alive("c", 1), alive("d", 1), new Suspect(1, "d", "c"));
        clock.pass(500);

        assertThat(member.sent(IndirectPing.class))
                .containsExactly(new ScriptedMember.Sent(
                        startMillis + 500,
                        addressOf("c"),
                        new IndirectPing(
                                sequence,
                                addressOf("b"),
                                "b",
                                true,
                                member.roster().source())));
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 1", "2, 0", "3, 0"})
    void eachMissingNackOfAHelperThatSupportsThemLowersTheLocalHealth(int nacks, int score) {
        addHelper("c", 3);
        addHelper("d", 4);
        addHelper("e", 5);
        clock.pass(1_249);
        for (int i = 0; i < nacks; i++) {
            member.receive(new Nack(sequence));
        }
        clock.pass(1);

        assertThat(member.protocol.health()).isEqualTo(score);
    }

    @Test
    void aFailureWithoutHelpersSlowsDownLaterProbes() {
        clock.pass(1_999);
        assertProbeIsForgotten();
        member.reset();
        clock.pass(2_001);

        assertThat(timesOf(Ping.class)).containsExactly(2_000L, 2_500L, 3_000L, 4_000L);
    }

    @ParameterizedTest
    @CsvSource({"300, 400, 300", "600, 600, 0"})
    void aLocalPauseLowersTheLocalHealthInsteadOfAccusingTheTarget(int before, int pause, int after) {
        clock.pass(before);
        clock.pause(pause);
        clock.pass(after);

        assertThat(member.known("b").state()).isEqualTo(State.ALIVE);
        assertThat(member.protocol.health()).isOne();
        assertProbeIsForgotten();
    }

    private void assertProbeIsForgotten() {
        member.receive(new Ack(sequence, Bytes.EMPTY));
        assertThat(member.drops(DropReason.UNASKED_ACK)).isOne();
    }

    @Test
    void threeConsecutiveAcksOverTcpAloneMeanThatUdpIsBlocked() {
        ackOverTcp(2);
        member.silent.clear();
        clock.pass(500);
        member.silent.add(addressOf("b"));
        clock.pass(500);
        ackOverTcp(2);
        assertThat(member.events).isEmpty();

        ackOverTcp(1);
        assertThat(member.events).containsExactly("UDP blocked");
    }

    private void ackOverTcp(int probes) {
        for (int i = 0; i < probes; i++) {
            clock.pass(500);
            member.streamPings.getLast().answer().run();
            clock.pass(500);
        }
    }

    @Test
    void probingStopsWithoutLivePeersAndResumesWithTheNextOne() {
        member.receive(new Ack(sequence, Bytes.EMPTY), new Dead(5, "b", "b"));
        clock.pass(3_000);
        member.receive(alive("c", 1));
        clock.pass(1_000);

        assertThat(timesOf(Ping.class)).containsExactly(0L, 4_000L);
    }
}
