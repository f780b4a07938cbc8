package io.dunlin.swarm.scheduler.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the rules for storing secrets in the cluster state. */
class SecretsOfTasksTest {
    private final TaskSwarm swarm = new TaskSwarm();

    private static DesiredTasks with(String... secrets) {
        return TaskSwarm.desired(new EncodedTaskSpec(List.of(secrets), "run").text(), Replicas.of(2));
    }

    private Outcome create(String name, String sealed) {
        return swarm.ask(new Command.CreateSecret(new SecretEntry("id", name, sealed, 0)));
    }

    private Outcome seal(String id, String... roots) {
        var byRoot = new TreeMap<String, String>();
        List.of(roots).forEach(root -> byRoot.put(root, "sealed"));
        return swarm.ask(new Command.SealSecretsKey(id, byRoot));
    }

    @Test
    void aSecretStaysUntilItsLastTaskIsReplaced() {
        swarm.add("w1", "a");
        assertThatThrownBy(() -> swarm.create("web", with("old"))).hasMessageContaining("secret old not found");
        create("old", "sealed");
        assertThat(create("old", "other")).asString().contains("secrets are immutable");
        swarm.create("web", with("old"));
        var remove = new Command.RemoveSecret("old");
        assertThat(swarm.ask(remove)).asString().contains("in use by service web");
        swarm.settle();
        assertThatThrownBy(() -> swarm.update("web", with("typo"))).hasMessageContaining("secret typo not found");
        swarm.update("web", with());
        assertThat(swarm.ask(remove)).asString().contains("in use by service web");
        swarm.settle();
        assertThat(swarm.ask(remove)).isEqualTo(Outcome.DONE);
        assertThat(swarm.rolledBack("web")).as("the way back").isEmpty();
    }

    @Test
    void noRaceOfManagersLosesTheKey() {
        assertThat(seal("first", "root")).isEqualTo(Outcome.DONE);
        assertThat(seal("second", "root")).asString().contains("try again");
        var replace = new Command.ReplaceRoot("next", "sealed");
        assertThat(swarm.ask(replace)).asString().contains("try again");
        assertThat(seal("first", "root", "next")).isEqualTo(Outcome.DONE);
        assertThat(swarm.ask(replace)).isEqualTo(Outcome.DONE);
        assertThat(seal("first", "root", "another")).asString().contains("try again");
    }

    @Test
    void allSecretsTogetherHaveALimit() {
        assertThat(create("large", "x".repeat(8 << 20))).isEqualTo(Outcome.DONE);
        assertThat(create("small", "x")).asString().contains("small does not fit");
    }
}
