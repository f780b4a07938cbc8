package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionRangesTest {
    private static NodeState member(String name, State state, int... versions) {
        return new NodeState(
                name,
                SimulatedNetwork.address(1),
                Bytes.EMPTY,
                1,
                state,
                new Versions(versions[0], versions[1], versions[2], versions[3], versions[4], versions[5]));
    }

    private static final List<NodeState> OURS = List.of(member("me", State.ALIVE, 1, 5, 2, 0, 0, 0));

    @Test
    void rangesThatOverlapFit() {
        assertThat(VersionRanges.mismatch(OURS, List.of(member("a", State.ALIVE, 2, 9, 2, 0, 0, 0))))
                .isNull();
    }

    @Test
    void unsupportedDelegateVersionIsRejected() {
        assertThat(VersionRanges.mismatch(OURS, List.of(member("serf", State.ALIVE, 1, 5, 2, 2, 5, 5))))
                .isEqualTo("serf uses delegate version 5, expected 2..0");
    }

    @Test
    void newMemberThatDoesNotSupportOurVersionIsRejected() {
        assertThat(VersionRanges.mismatch(OURS, List.of(member("a", State.ALIVE, 3, 5, 3, 0, 0, 0))))
                .isEqualTo("me uses protocol version 2, expected 3..5");
    }

    @Test
    void deadMembersVersionIsCheckedButItsRangeIsIgnored() {
        assertThat(VersionRanges.mismatch(OURS, List.of(member("a", State.DEAD, 4, 5, 4, 0, 0, 0))))
                .isNull();
        assertThat(VersionRanges.mismatch(OURS, List.of(member("a", State.DEAD, 1, 9, 9, 0, 0, 0))))
                .isEqualTo("a uses protocol version 9, expected 1..5");
    }

    @Test
    void memberWithUnknownVersionsIsSkipped() {
        assertThat(VersionRanges.mismatch(OURS, List.of(member("a", State.ALIVE, 0, 0, 0, 0, 0, 0))))
                .isNull();
    }
}
