package io.dunlin.gossip;

import static io.dunlin.gossip.ScriptedMember.SELF;
import static io.dunlin.gossip.ScriptedMember.addressOf;
import static io.dunlin.gossip.ScriptedMember.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when the {@link Gossiper} sends, and to whom. */
class GossipRoundsTest {
    private final ScriptedMember member = new ScriptedMember("b", "c", "d");

    /** Returns the messages of a type that did not travel with a ping. */
    private List<ScriptedMember.Sent> gossiped(Class<? extends Message> type) {
        List<Long> probes = member.sent(Ping.class).stream()
                .map(ScriptedMember.Sent::millis)
                .toList();
        return member.sent(type).stream()
                .filter(sent -> !probes.contains(sent.millis()))
                .toList();
    }

    @Test
    void anUpdateReachesThreeMembersInTheNextRoundWhosePhaseSurvivesIdleTimes() {
        var phases = new HashSet<Long>();
        for (int incarnation = 6; incarnation < 10; incarnation++) {
            member.receive(alive("b", incarnation));
            member.clock.pass(200);

            assertThat(gossiped(Alive.class)).hasSize(3);
            phases.add(gossiped(Alive.class).getFirst().millis() % 200);
            member.clock.pass(1_070);
            member.reset();
        }
        assertThat(phases).hasSize(1);
    }

    @Test
    void theDeadStillGetGossipButThoseWhoLeftDoNot() {
        member.receive(new Dead(5, "b", SELF), new Dead(5, "c", "c"));
        member.clock.pass(200);

        assertThat(gossiped(Dead.class))
                .extracting(ScriptedMember.Sent::to)
                .containsOnly(addressOf("b"), addressOf("d"));
    }

    @Test
    void aLeaveIsNotWastedOnTheDead() {
        member.receive(new Dead(5, "b", SELF));
        member.roster().leave(() -> {});
        member.clock.pass(200);

        assertThat(gossiped(Dead.class))
                .extracting(ScriptedMember.Sent::to)
                .containsOnly(addressOf("c"), addressOf("d"));
    }

    @Test
    void aDeadMemberIsRemindedOncePerSecondUntilItIsPurged() {
        member.clock.pass(1_000);
        member.receive(new Dead(5, "b", SELF));
        member.clock.pass(40_000);

        assertThat(member.sent(Suspect.class))
                .extracting(ScriptedMember.Sent::to)
                .hasSize(30)
                .containsOnly(addressOf("b"));
        assertThat(member.protocol.member("b")).isEmpty();
    }

    @Test
    void theRoundAfterABurstOfUpdatesStartsAPushPull() {
        for (int i = 0; i < 40; i++) {
            member.receive(alive("new-" + i, 1));
        }
        member.clock.pass(400);

        assertThat(member.pushPulls).isOne();
    }
}
