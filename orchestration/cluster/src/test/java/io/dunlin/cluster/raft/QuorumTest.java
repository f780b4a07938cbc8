package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how many manager failures a swarm tolerates. */
class QuorumTest {
    /** The time until a lost manager is reported unreachable. Its last message may be delayed by three seconds. */
    private static final Duration UNTIL_MISSED = Duration.ofSeconds(10);

    private final List<Outcome> outcomes = new ArrayList<>();

    private void create(SimulatedManagers managers, String network) {
        managers.operator.ask(new Command.CreateNetwork(NetworkEntry.of(network, network)), outcomes::add);
    }

    private static List<String> nodes(List<Peer> peers) {
        return peers.stream().map(Peer::node).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 1", "4, 1", "5, 2", "6, 2", "7, 3"})
    void toleratesLosingAMinorityAndBlocksWithoutAQuorum(int size, int spare) {
        var managers = new SimulatedManagers(size, size);
        managers.initSwarm(0);
        List<String> lost = new ArrayList<>();
        for (int i = 0; i < spare; i++) { // m0 is the leader
            managers.host("m" + i).lose();
            lost.add("m" + i);
        }
        create(managers, "one");
        managers.until(() -> outcomes.equals(List.of(Outcome.DONE)));
        managers.run(UNTIL_MISSED);
        String leader = managers.leader();
        Quorum left = managers.consensus(leader).quorum();
        assertThat(nodes(left.unreachable())).containsExactlyInAnyOrderElementsOf(lost);
        assertThat(left.voting().size() - left.unreachable().size()).isGreaterThanOrEqualTo(left.needed());
        if (size == 1) {
            return;
        }

        SimulatedManagers.Host last = managers.host(leader);
        last.lose();
        lost.add(last.id);
        managers.run(UNTIL_MISSED);
        create(managers, "two");
        managers.run(Duration.ofSeconds(30));
        Quorum none = managers.survivor().quorum();
        assertThat(outcomes).as("%s", managers).hasSize(1);
        assertThat(none.voting().size() - none.unreachable().size()).isLessThan(none.needed());
        assertThat(none.needed()).isEqualTo(size / 2 + 1);
        assertThat(nodes(none.unreachable())).containsExactlyInAnyOrderElementsOf(lost);

        last.start();
        managers.until(() -> outcomes.size() == 2);
    }

    /** When the other managers return, they learn that they are workers, and can be promoted again. */
    @Test
    void forcingANewClusterKeepsTheState() throws IOException {
        var managers = new SimulatedManagers(1, 3);
        managers.initSwarm(1);
        create(managers, "one");
        managers.until(() -> outcomes.size() == 1);
        managers.host("m0").lose();
        managers.host("m1").lose();
        managers.run(UNTIL_MISSED);

        managers.host("m2").takeOver();
        var operator = new SimulatedOperator(managers, "m2");
        operator.ask(new Command.CreateNetwork(NetworkEntry.of("two", "two")), outcomes::add);
        managers.until(() -> outcomes.equals(List.of(Outcome.DONE, Outcome.DONE)));
        assertThat(managers.consensus("m2").state().networks())
                .extracting(NetworkEntry::id)
                .containsExactly("one", "shared", "two");
        assertThat(managers.consensus("m2").state().nodes())
                .extracting(NodeEntry::id, NodeEntry::role)
                .asString()
                .isEqualTo("[(\"c0\", WORKER), (\"m0\", WORKER), (\"m1\", WORKER), (\"m2\", MANAGER)]");

        managers.host("m1").start();
        operator.ask(new Command.SetRole("m1", Role.MANAGER), outcomes::add);
        managers.until(() -> managers.consensus("m2").quorum().voting().size() == 2);
    }
}
