package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Departures.Departure;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeparturesTest {
    private final Departures departures = new Departures(3);

    private void remember(String name, long incarnation, State state) {
        departures.remember(
                new NodeState(name, SimulatedNetwork.address(1), Bytes.EMPTY, incarnation, state, DEFAULT_VERSIONS));
    }

    @Test
    void theMemberThatDepartedLongestAgoIsEvicted() {
        remember("a", 1, State.LEFT);
        remember("b", 1, State.LEFT);
        remember("a", 2, State.LEFT);
        remember("c", 1, State.DEAD);
        remember("d", 1, State.DEAD);

        assertThat(departures.latest(9)).extracting(Departure::name).containsExactly("a", "c", "d");
        assertThat(departures.latest(2)).extracting(Departure::name).containsExactly("c", "d");
    }

    @Test
    void aStragglersVerdictDoesNotReplaceALeave() {
        remember("a", 5, State.LEFT);
        remember("a", 5, State.DEAD);
        remember("a", 4, State.DEAD);

        assertThat(departures.get("a")).isEqualTo(new Departure("a", SimulatedNetwork.address(1), 5, true));
    }

    @ParameterizedTest
    @CsvSource({"128, 1024", "512, 4096", "65536, 4096"})
    void theBudgetFollowsTheHeap(long mebibytes, int capacity) {
        var table = new MemberTable(new SplittableRandom(1), mebibytes << 20);

        assertThat(table.departures().capacity()).isEqualTo(capacity);
    }
}
