package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static io.dunlin.gossip.ScriptedMember.SELF;
import static io.dunlin.gossip.ScriptedMember.addressOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.RunAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which updates a member takes for a restart. The peer b is known with incarnation 10 and run 100. */
class RunsTest {
    private final ScriptedMember member = new ScriptedMember("c");

    @BeforeEach
    void join() {
        member.receive(alive("b", 10, 100));
        member.reset();
    }

    private static Alive alive(String name, long incarnation, long run) {
        return ScriptedMember.alive(name, incarnation, RunAddress.of(addressOf(name), run));
    }

    private List<Long> gossipedRuns() {
        return member.gossip().stream()
                .filter(Alive.class::isInstance)
                .map(message -> RunAddress.runOf(((Alive) message).address()))
                .toList();
    }

    @Test
    void aHigherRunIsARestartOnceAndIsRelayed() {
        member.receive(alive("b", 11, 200), alive("b", 11, 200), alive("b", 12, 200));

        assertThat(member.events).containsExactly("restarted b");
        assertThat(gossipedRuns()).containsExactly(200L);
        assertThat(member.protocol.member("b").orElseThrow().address()).isExactlyInstanceOf(InetSocketAddress.class);
    }

    @Test
    void aRestartWithinTheSameSecondIsNoticedAndRelayed() {
        member.receive(alive("b", 10, 101));

        assertThat(member.events).containsExactly("restarted b");
        assertThat(gossipedRuns()).containsExactly(101L);
    }

    @Test
    void aPushPullRevealsARestart() {
        member.roster().merge(Roster.stateOf(alive("b", 10, 101)), null);

        assertThat(member.events).containsExactly("restarted b");
    }

    @Test
    void aRefutationAndNewMetadataAreNoRestart() {
        member.receive(new Suspect(10, "b", "c"), alive("b", 11, 100));
        member.receive(new Alive(500, "b", RunAddress.of(addressOf("b"), 100), Bytes.utf8("new"), DEFAULT_VERSIONS));

        assertThat(member.events).containsExactly("suspected b", "updated b");
    }

    @Test
    void anUpdateWithoutARunOrWithAnOlderOneKeepsTheKnownRun() {
        member.receive(alive("b", 11, 0), alive("b", 12, 99), alive("b", 12, 100));

        assertThat(member.events).isEmpty();
        assertThat(gossipedRuns()).containsExactly(100L);
    }

    @Test
    void aRunThatArrivesAfterItsIncarnationStillCounts() {
        member.receive(alive("b", 11, 0), alive("b", 11, 200));

        assertThat(member.events).containsExactly("restarted b");
    }

    @Test
    void theFirstRunThatIsLearnedIsNoRestart() {
        member.receive(alive("c", member.known("c").incarnation(), 300));

        assertThat(member.protocol.runOf("c")).isEqualTo(300);
        assertThat(member.events).isEmpty();
        assertThat(member.gossip()).isEmpty();
    }

    @Test
    void aRunDoesNotEndASuspicion() {
        var suspicion = new Suspect(10, "b", "c");
        member.receive(suspicion, alive("b", 10, 101));

        assertThat(member.events).containsExactly("suspected b", "restarted b");
        assertThat(member.known("b").state()).isEqualTo(State.SUSPECT);
        assertThat(member.gossip()).containsExactly(suspicion);
    }

    @Test
    void aMemberThatHadLeftJoinsAgain() {
        member.receive(new Dead(10, "b", "b"), alive("b", 10, 101), alive("b", 11, 101));

        assertThat(member.events).containsExactly("LEFT b", "joined b");
        assertThat(member.protocol.runOf("b")).isEqualTo(101);
    }

    @Test
    void aRunAtAnotherAddressOrOfAnOldIncarnationIsIgnored() {
        member.receive(ScriptedMember.alive("b", 10, RunAddress.of(addressOf("x"), 200)), alive("b", 9, 200));
        long own = member.protocol.runOf(SELF);
        member.receive(ScriptedMember.alive(SELF, 1, RunAddress.of(addressOf("x"), own + 5)));

        assertThat(member.events).isEmpty();
        assertThat(member.protocol.runOf("b")).isEqualTo(100);
        assertThat(member.protocol.runOf(SELF)).isEqualTo(own);
    }

    @Test
    void aRunThatCouldNeverBeExceededIsIgnored() {
        long own = member.protocol.runOf(SELF);
        member.receive(alive("b", 11, Long.MAX_VALUE), alive(SELF, 1, Long.MAX_VALUE));

        assertThat(member.events).isEmpty();
        assertThat(member.protocol.runOf("b")).isEqualTo(100);
        assertThat(member.protocol.runOf(SELF)).isEqualTo(own);
    }

    @Test
    void aMemberWhoseClockWasSetBackExceedsItsPreviousRunALimitedNumberOfTimes() {
        long own = member.protocol.runOf(SELF);
        member.receive(alive(SELF, 1, own));
        assertThat(gossipedRuns()).isEmpty();

        for (int i = 1; i <= Runs.MAX_RAISES; i++) {
            member.receive(alive(SELF, 1, own + 1000L * i));
            assertThat(gossipedRuns()).containsExactly(own + 1000L * i + 1);
        }

        member.receive(alive(SELF, 1, own + 1_000_000));
        assertThat(gossipedRuns()).isEmpty();
    }
}
