package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.UpdateNode;
import io.dunlin.cluster.state.Command.UpdateSecret;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RevisionsTest {
    private static final SortedMap<String, String> LABELS = new TreeMap<>(Map.of("a", "b"));

    private static List<Revisions.Entry> all(ClusterState state) {
        Revisions revisions = state.revisions();
        return List.of(
                revisions.ofSwarm(),
                revisions.of(state.node("w1").orElseThrow()),
                revisions.of(state.network("a").orElseThrow()),
                revisions.of(state.service("s").orElseThrow()),
                revisions.of(state.secrets().named("word").orElseThrow()));
    }

    private static long index(ExtendedSwarm swarm, String node) {
        return swarm.state.revisions().of(swarm.state.node(node).orElseThrow()).index();
    }

    private static ExtendedSwarm swarm(int level) {
        var swarm = new ExtendedSwarm(level);
        swarm.commit(createService("s", "web", "a", "first"));
        swarm.commit(new Command.CreateSecret(new SecretEntry("id", "word", "x", 1)));
        return swarm;
    }

    @Test
    void indexesSurviveTheMigrationAndSnapshotsAndThenCountChanges() {
        ExtendedSwarm swarm = swarm(ClusterState.NODE_KEYS_LEVEL);
        List<Revisions.Entry> before = all(swarm.state);
        assertThat(all(ClusterState.read(swarm.state.toBytes()))).isEqualTo(before);
        swarm.assertRejected(new UpdateSecret("id", 1, LABELS), Reason.TOO_NEW, "level 7");

        swarm.commit(new Command.RaiseLevel(ClusterState.EXTENDED_LEVEL));
        assertThat(all(swarm.state)).isEqualTo(before);

        swarm.pass(1000);
        swarm.commit(new Command.RotateToken(Role.WORKER));
        swarm.commit(new Command.SetNode("w1", Availability.PAUSE, LABELS));
        swarm.commit(swarm.update("s", "second"));
        swarm.commit(new UpdateSecret("id", 1, LABELS));
        List<Revisions.Entry> after = all(ClusterState.read(swarm.state.toBytes()));
        for (int i : List.of(0, 1, 3, 4)) {
            assertThat(after.get(i))
                    .isEqualTo(new Revisions.Entry(
                            before.get(i).index() + 1, before.get(i).createdMillis(), swarm.state.nowMillis()));
        }
    }

    @Test
    void progressReportsAndUnchangedSettingsAreNoChanges() {
        ExtendedSwarm swarm = swarm(ClusterState.EXTENDED_LEVEL);
        List<Revisions.Entry> before = all(swarm.state);
        var settings = new TreeMap<>(swarm.service("s").settings());
        settings.put("renewal.progress.state", "UPDATING");

        swarm.commit(new UpdateService("s", List.of(), settings));
        swarm.start("t", "s", 1, "w1");
        swarm.end("t");
        swarm.commit(new Command.SetLevel("w1", 8));
        swarm.commit(new UpdateNode("w1", index(swarm, "w1"), Role.WORKER, Availability.ACTIVE, new TreeMap<>()));
        swarm.commit(new UpdateSecret("id", 1, new TreeMap<>()));

        assertThat(all(swarm.state)).isEqualTo(before);
    }

    @Test
    void aRejectedUpdateChangesNothing() {
        ExtendedSwarm swarm = swarm(ClusterState.EXTENDED_LEVEL);
        long index = index(swarm, "w1");
        List<NodeEntry> nodes = List.copyOf(swarm.state.nodes());

        swarm.assertRejected(
                new UpdateNode("w1", index + 1, Role.MANAGER, Availability.DRAIN, LABELS), Reason.STALE, "sequence");
        swarm.assertRejected(
                new UpdateNode("old", index(swarm, "old"), Role.MANAGER, Availability.DRAIN, LABELS),
                Reason.TOO_NEW,
                "too old");
        swarm.assertRejected(new UpdateSecret("id", 2, LABELS), Reason.STALE, "secret word");
        swarm.assertRejected(new UpdateSecret("none", 1, LABELS), Reason.NOT_FOUND, "none");

        assertThat(List.copyOf(swarm.state.nodes())).isEqualTo(nodes);
        swarm.commit(new UpdateNode("w1", index(swarm, "w1"), Role.MANAGER, Availability.DRAIN, LABELS));
        assertThat(all(swarm.state).get(1).index()).isEqualTo(index + 1);
    }

    @Test
    void removedObjectsLeaveNothingBehind() {
        ExtendedSwarm swarm = swarm(ClusterState.EXTENDED_LEVEL);
        swarm.commit(swarm.update("s", "second"));
        swarm.commit(new UpdateSecret("id", 1, LABELS));
        swarm.commit(new Command.RemoveService("s"));
        swarm.commit(new Command.RemoveSecret("word"));
        swarm.commit(new Command.RemoveNetwork("a", false));
        swarm.commit(new Command.RemoveNode("w1", false));

        assertThat(new String(swarm.state.toBytes(), StandardCharsets.ISO_8859_1))
                .contains("network/b", "node/w2")
                .doesNotContain("service/s", "secret/word", "network/a", "node/w1");
    }
}
