package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.SimulatedManagers.LIMITS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Request;
import io.microraft.model.log.LogEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the Raft log is bounded in bytes on disk, in memory and in messages. */
class LogBoundsTest {
    private static Command label(String node, int bytes, int round) {
        return new Command.SetNode(node, Availability.ACTIVE, new TreeMap<>(Map.of("k", round + "x".repeat(bytes))));
    }

    private static void update(SimulatedManagers managers, int bytes, int round) {
        managers.operator.ask(label("m0", bytes, round), _ -> {});
        managers.until(managers.operator::isAnswered);
    }

    @Test
    void largeEntriesCauseSnapshotsLongBeforeTheirNumberDoes() {
        var managers = new SimulatedManagers(1, 3);
        managers.initSwarm(0);
        for (int round = 0; round < 30; round++) {
            update(managers, 900, round);
            for (SimulatedManagers.Host host : managers.hosts.values()) {
                assertThat(host.disk.size(StoredLog.LOG)).isLessThan(2 * LIMITS.snapshotBytes());
            }
        }
        assertThat(managers.consensus("m0").applied()).isLessThan(LIMITS.snapshotEntries());
    }

    /** Depending on its lag, the follower needs log entries or a snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4, 6, 8, 10, 12, 14, 16, 18, 20, 40})
    void aFollowerThatIsBehindCatchesUpInSmallBatches(int missed) {
        var managers = new SimulatedManagers(missed, 3);
        managers.initSwarm(0);
        managers.host("m2").lose();
        for (int round = 0; round < missed; round++) {
            update(managers, 100, round);
        }
        managers.host("m2").start();
        managers.run(Duration.ofSeconds(15));
        assertThat(managers.consensus("m2").state().toBytes())
                .isEqualTo(managers.consensus("m0").state().toBytes());
        assertThat((long) managers.largestBatch).isLessThan(2 * LIMITS.batchBytes());
    }

    /**
     * With so few entries between snapshots, MicroRaft on its own would assume that it still has entries that were
     * dropped.
     */
    @Test
    void aFollowerCatchesUpAfterSnapshotsInQuickSuccession() {
        for (int missed = 1; missed <= 8; missed++) {
            var managers = new SimulatedManagers(missed, 3);
            managers.initSwarm(0);
            managers.host("m2").lose();
            for (int round = 0; round < missed; round++) {
                update(managers, 5000, round);
            }
            managers.host("m2").start();
            managers.run(Duration.ofSeconds(15));
            assertThat(managers.consensus("m2").applied())
                    .isEqualTo(managers.consensus("m0").applied());
        }
    }

    @Test
    void onlyTheNewestEntriesBeforeASnapshotStayInMemory() throws IOException {
        var store = new ManagerStore(new SimulatedDisk(new Random(1)), "s1", 2500);
        List<LogEntry> entries = LongStream.rangeClosed(1, 10)
                .mapToObj(index -> Entries.MODELS
                        .createLogEntryBuilder()
                        .setIndex(index)
                        .setTerm(1)
                        .setOperation(Payload.of(new Request("m0", index, 0, 0, label("m0", 1000, 0)).toBytes()))
                        .build())
                .toList();
        store.persistLogEntries(entries);
        var members = Entries.MODELS
                .createRaftGroupMembersViewBuilder()
                .setMembers(List.of(new Peer("m0", 1)))
                .setVotingMembers(List.of(new Peer("m0", 1)))
                .build();
        store.persistSnapshotChunk(Entries.chunk(Entries.snapshot(8, 1, members, new byte[1])));
        store.flush();
        store.truncateLogEntriesUntil(0);
        assertThat(store.droppedIndex()).isEqualTo(6);
    }
}
