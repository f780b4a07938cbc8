package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static io.dunlin.gossip.ScriptedMember.SELF;
import static io.dunlin.gossip.ScriptedMember.addressOf;
import static io.dunlin.gossip.ScriptedMember.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks what a {@link Roster} announces about its own member. */
class RosterAnnouncementsTest {
    private static final InetSocketAddress ELSEWHERE = addressOf("x");
    private static final Bytes META = Bytes.utf8("new");

    private final ScriptedMember member = new ScriptedMember("b");
    private final Roster roster = member.roster();
    private final long first = member.known(SELF).incarnation();

    @Test
    void aNewMemberAnnouncesItselfToItsObserverItsRouterAndItsFirstPeer() {
        var alone = new ScriptedMember();
        assertThat(alone.events).containsExactly("joined a");
        assertThat(alone.routed).containsOnlyKeys(SELF);

        alone.receive(alive("b", 1));
        assertThat(alone.gossip()).contains(alive(SELF, first));
    }

    @Test
    void eachAccusationIsRefutedAndLowersTheLocalHealth() {
        member.receive(new Suspect(first + 10, SELF, "b"), new Dead(first + 11, SELF, "b"));

        assertThat(member.gossip()).containsExactly(alive(SELF, first + 12));
        assertThat(member.known(SELF).incarnation()).isEqualTo(first + 12);
        assertThat(member.protocol.health()).isEqualTo(2);
    }

    @Test
    void wrongMetadataInAPushPullIsRefuted() {
        roster.merge(new NodeState(SELF, addressOf(SELF), META, first, State.ALIVE, DEFAULT_VERSIONS), null);

        assertThat(member.gossip()).containsExactly(alive(SELF, first + 1));
    }

    @Test
    void anEarlierRunWithoutAnAddressIsOverriddenWithoutAConflict() {
        member.receive(alive(SELF, first - 1, NodeIds.standIn(1)));
        assertThat(member.gossip()).isEmpty();

        member.receive(alive(SELF, first, NodeIds.standIn(1)));
        assertThat(member.gossip()).containsExactly(alive(SELF, first + 1));
        assertThat(member.drops(DropReason.NAME_CONFLICT)).isZero();
    }

    @Test
    void aNamesakeIsTheSuccessorUnlessItIsOlder() {
        member.receive(alive(SELF, first - 1, addressOf("y")), alive(SELF, first, ELSEWHERE));
        member.clock.pass(1_000);

        assertThat(member.protocol.conflicts().successor()).contains(ELSEWHERE);
    }

    @Test
    void metadataIsAlwaysAnnouncedButReportedOnlyIfItChanges() {
        roster.updateMeta(META);
        assertThat(member.events).containsExactly("updated a");
        roster.updateMeta(META);

        assertThat(member.events).hasSize(1);
        assertThat(member.gossip())
                .containsExactly(new Alive(first + 2, SELF, addressOf(SELF), META, DEFAULT_VERSIONS));
    }

    @Test
    void aNewAddressIsUsedAtOnceAndAnnouncedWithTheNextMetadata() {
        roster.moveTo(ELSEWHERE);
        assertThat(roster.source().address()).isEqualTo(ELSEWHERE);
        assertThat(member.events).containsExactly("updated a");
        assertThat(member.gossip()).isEmpty();

        roster.updateMeta(Bytes.EMPTY);
        assertThat(member.gossip()).containsExactly(alive(SELF, first + 1, ELSEWHERE));
    }

    @Test
    void aLeaveIsTheLastAnnouncement() {
        roster.leave(() -> member.events.add("sent"));
        member.receive(alive(SELF, first + 1), new Dead(first, SELF, "b"));
        roster.updateMeta(META);

        assertThat(member.gossip()).containsExactly(new Dead(first, SELF, SELF));
        assertThat(member.known(SELF).state()).isEqualTo(State.LEFT);
        assertThat(member.events).containsExactly("LEFT a", "sent");
    }

    @Test
    void theDelegateVersionChangesOnlyToOneThatAllMembersSupport() {
        member.receive(new Alive(1, "c", addressOf("c"), Bytes.EMPTY, new Versions(1, 5, 2, 2, 5, 4)));
        assertThat(roster.delegateVersion()).isEqualTo(2);

        assertThat(negotiate(4, 9)).isTrue();
        assertThat(negotiate(4, 4)).isFalse();
        assertThat(negotiate(6, 9)).isFalse();
        assertThat(roster.delegateVersion()).isEqualTo(4);

        assertThat(negotiate(1, 3)).isTrue();
        assertThat(roster.delegateVersion()).isEqualTo(3);
    }

    private boolean negotiate(int min, int max) {
        var versions = new Versions(1, 5, 2, min, max, min);
        return roster.negotiateDelegateVersion(
                List.of(new NodeState("x", ELSEWHERE, Bytes.EMPTY, 1, State.ALIVE, versions)));
    }
}
