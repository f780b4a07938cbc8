package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static io.dunlin.gossip.ScriptedMember.SELF;
import static io.dunlin.gossip.ScriptedMember.addressOf;
import static io.dunlin.gossip.ScriptedMember.alive;
import static io.dunlin.gossip.transport.TestAddresses.literal;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks what a {@link Roster} stores, relays and reports when it hears about other members. */
class RosterUpdatesTest {
    private static final InetSocketAddress ELSEWHERE = addressOf("x");

    private final ScriptedMember member = new ScriptedMember("b", "c", "d", "e");
    private final Roster roster = member.roster();

    @Test
    void eachNewUpdateIsRelayedAndReportedOnce() {
        assertEffect(alive("f", 1), 1, "joined f");
        assertEffect(alive("f", 2), 0);
        assertEffect(new Suspect(2, "f", "b"), 0, "suspected f");
        assertEffect(new Suspect(2, "f", "c"), 0);
        assertEffect(alive("f", 3), 1);
        assertEffect(new Alive(4, "f", addressOf("f"), Bytes.utf8("new"), DEFAULT_VERSIONS), 1, "updated f");
        assertEffect(new Dead(4, "f", "f"), 1, "LEFT f");
        assertEffect(alive("f", 5), 1, "joined f");
        assertThat(member.protocol.drops()).isEmpty();
    }

    private void assertEffect(Message update, int changes, String... events) {
        long before = roster.changes();
        member.reset();
        member.receive(update);
        assertThat(member.gossip()).containsExactly(update);
        member.receive(update);
        assertThat(member.gossip()).as("after a duplicate of %s", update).isEmpty();

        assertThat(member.events).containsExactly(events);
        assertThat(roster.changes() - before).as("changes by %s", update).isEqualTo(changes);
        assertThat(member.routed).containsEntry("f", member.known("f"));
    }

    @Test
    void updatesAreSentTwiceAsOftenFromTheTenthMemberOn() {
        member.receive(alive("f", 1), alive("g", 1), alive("h", 1), alive("i", 1));
        assertThat(roster.retransmitLimit()).isEqualTo(4);
        member.receive(alive("j", 1));
        assertThat(roster.retransmitLimit()).isEqualTo(8);
    }

    @Test
    void aRefutedSuspicionDoesNotShortenTheNextOne() {
        member.receive(new Suspect(5, "b", "c"), alive("b", 6));
        member.clock.pass(10_000);
        member.receive(new Suspect(6, "b", "c"));

        member.clock.pass(23_999);
        assertThat(member.known("b").state()).isEqualTo(State.SUSPECT);
        member.clock.pass(1);
        assertThat(member.known("b").state()).isEqualTo(State.DEAD);
    }

    @Test
    void aMemberThatAnotherDeclaresDeadIsToldAndHasTwoSecondsToRefute() {
        member.receive(new Dead(5, "b", "c"));
        assertThat(member.gossip()).containsExactly(new Suspect(5, "b", "c"));

        member.clock.pass(500);
        assertThat(member.sent)
                .contains(new ScriptedMember.Sent(
                        member.clock.currentTimeMillis(), addressOf("b"), new Suspect(5, "b", SELF)));
        member.clock.pass(1_499);
        assertThat(member.events).containsExactly("suspected b");
        member.clock.pass(1);
        assertThat(member.events).containsExactly("suspected b", "DEAD b");
    }

    @Test
    void aVerdictIsAcceptedAtOnceIfTheMemberHadTimeToRefute() {
        member.receive(new Suspect(5, "b", "c"));
        member.clock.pass(2_000);
        member.receive(new Dead(5, "b", "c"));

        assertThat(member.events).containsExactly("suspected b", "DEAD b");
    }

    @Test
    void onlyTheAccusersOfAnOldIncarnationAreCorrected() {
        member.receive(
                new Suspect(4, "b", "c"), new Dead(4, "b", "d"), new Dead(4, "b", "b"), new Suspect(5, "b", "e"));

        assertThat(member.sent(Alive.class))
                .extracting(ScriptedMember.Sent::to)
                .containsExactly(addressOf("c"), addressOf("d"));
    }

    @Test
    void aMemberWhoseOldAddressIsSilentDepartsAndJoinsAtItsNewOne() {
        member.silent.add(addressOf("b"));
        member.receive(alive("b", 6, ELSEWHERE));
        member.clock.pass(1_000);

        assertThat(member.events).containsExactly("DEAD b", "joined b");
        assertThat(member.known("b").address()).isEqualTo(ELSEWHERE);
    }

    @Test
    void aMoveIsAbandonedIfTheOldAddressReachesTheSameIncarnation() {
        member.silent.add(addressOf("b"));
        member.receive(alive("b", 6, ELSEWHERE), alive("b", 6));
        member.clock.pass(1_000);

        assertThat(member.events).isEmpty();
    }

    @Test
    void anotherAddressWithoutAHigherIncarnationIsAConflictAndIsNotChecked() {
        member.receive(alive("b", 5, ELSEWHERE));

        assertThat(member.drops(DropReason.NAME_CONFLICT)).isOne();
        assertThat(member.sent).isEmpty();
    }

    @Test
    void theNameOfADeadMemberIsFreeAfterThirtySeconds() {
        member.receive(new Dead(5, "b", SELF));
        member.clock.pass(30_000);
        member.receive(alive("b", 1, ELSEWHERE));
        assertThat(member.events).containsExactly("DEAD b");

        member.clock.pass(1);
        member.receive(alive("b", 1, ELSEWHERE));
        assertThat(member.events).containsExactly("DEAD b", "joined b");
    }

    @Test
    void aDeadMemberHasLeftOnlyIfItSaysSoWithAHigherIncarnation() {
        member.receive(new Dead(5, "b", SELF), new Dead(5, "b", "b"), new Dead(6, "b", "c"));
        assertThat(member.known("b").state()).isEqualTo(State.DEAD);

        member.receive(new Dead(6, "b", "b"));
        assertThat(member.known("b").state()).isEqualTo(State.LEFT);
    }

    @Test
    void aPushPullHasTheEffectOfGossipExceptThatDeadMeansSuspect() {
        merge("b", addressOf("b"), 6, State.ALIVE);
        merge("c", addressOf("c"), 5, State.DEAD);
        merge("d", addressOf("d"), 5, State.LEFT);
        merge("e", ELSEWHERE, 5, State.ALIVE);
        merge("f", addressOf("f"), 1, State.ALIVE);

        assertThat(member.gossip())
                .containsExactlyInAnyOrder(
                        alive("b", 6), new Suspect(5, "c", SELF), new Dead(5, "d", "d"), alive("f", 1));
        assertThat(member.drops(DropReason.NAME_CONFLICT)).isOne();
    }

    private void merge(String name, InetSocketAddress address, long incarnation, State state) {
        roster.merge(new NodeState(name, address, Bytes.EMPTY, incarnation, state, DEFAULT_VERSIONS), null);
    }

    @Test
    void invalidUpdatesAreCountedAndChangeNothing() {
        member.receive(
                alive("", 1, ELSEWHERE),
                alive("f", 1, new InetSocketAddress(literal("0.0.0.0"), 7946)),
                new Alive(1, "f", ELSEWHERE, Bytes.EMPTY, new Versions(0, 5, 2, 0, 0, 0)),
                alive("f", Incarnations.MAX),
                new Suspect(Incarnations.MAX, "b", "c"));

        assertThat(member.protocol.drops())
                .isEqualTo(Map.of("NAME", 1L, "ADDRESS", 1L, "VERSIONS", 1L, "INCARNATION", 2L));
        assertThat(member.events).isEmpty();
    }

    @Test
    void aMemberMaySupportOnlyOneProtocolVersion() {
        member.receive(new Alive(1, "f", ELSEWHERE, Bytes.EMPTY, new Versions(2, 2, 2, 0, 0, 0)));

        assertThat(member.events).containsExactly("joined f");
    }

    @Test
    void aFullTableRefusesNewMembersButUpdatesKnownOnes() {
        ProtocolConfig usual = ProtocolConfig.of(SELF, Profile.lan());
        long heapForTwoMembers = 8_192;
        var small = new ScriptedMember(
                new ProtocolConfig(
                        SELF,
                        null,
                        usual.meta(),
                        usual.profile(),
                        usual.versions(),
                        usual.maxPacket(),
                        usual.reclaimAfter(),
                        usual.lifeguard(),
                        usual.interner(),
                        heapForTwoMembers),
                "b");
        small.receive(alive("c", 1), alive("b", 6));

        assertThat(small.gossip()).containsExactly(alive("b", 6));
        assertThat(small.drops(DropReason.TABLE_FULL)).isOne();
        assertThat(small.events).containsOnlyOnce("refused beyond 2");
    }
}
