package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.raft.SimulatedManagers.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that no acknowledged change is lost or applied twice, despite message loss, crashes, promotions and demotions.
 * {@code -Plong} runs a thousand histories.
 */
class ConsensusSimulationTest {
    private static final int HISTORIES = Boolean.getBoolean("dunlin.long") ? 1000 : 20;
    private static final int STEPS = 60;
    private static final int CLIENTS = 4;

    @Test
    void noAcknowledgedChangeIsLostOrAppliedTwice() {
        long kills = 0;
        long changes = 0;
        for (long seed = 1; seed <= HISTORIES; seed++) {
            SimulatedManagers managers = history(seed, false);
            kills += managers.kills;
            changes += managers.changes;
        }
        assertThat(kills).isGreaterThan(HISTORIES);
        assertThat(changes).as("of managers").isGreaterThan(HISTORIES);
    }

    /** Proves that the test above can fail. */
    @Test
    void disksThatIgnoreFsyncAreDetected() {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 40; seed++) {
                        history(seed, true);
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("seed ", "endpoints of c");
    }

    private static SimulatedManagers history(long seed, boolean hasLyingDisks) {
        try {
            return run(new SimulatedManagers(seed, seed % 2 == 0 ? 3 : 5), hasLyingDisks);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private static SimulatedManagers run(SimulatedManagers managers, boolean hasLyingDisks) {
        managers.initSwarm(CLIENTS);
        SimulatedOperator operator = managers.operator;
        var clients = new ArrayList<SimulatedClient>();
        for (int i = 0; i < CLIENTS; i++) {
            var client = new SimulatedClient(managers, "c" + i);
            clients.add(client);
            client.next();
        }
        managers.hosts.values().forEach(host -> host.disk.isLying = hasLyingDisks);
        for (int i = 0; i < STEPS; i++) {
            Host any = managers.any();
            switch (managers.random.nextInt(14)) {
                case 0, 1, 2 -> any.kill(Duration.ofMillis(managers.random.nextInt(8000)));
                case 3 -> managers.partitionAtRandom();
                case 4, 5 -> managers.heal();
                case 6 -> managers.loss = managers.random.nextDouble() * 0.3;
                case 7 -> any.disk.isFull = true;
                case 8 -> managers.hosts.values().forEach(host -> host.disk.isFull = false);
                case 9, 10 -> {
                    boolean staysManager = any.id.equals(operator.id) || managers.random.nextBoolean();
                    operator.ask(new Command.SetRole(any.id, staysManager ? Role.MANAGER : Role.WORKER), _ -> {});
                }
                default -> {}
            }
            managers.run(Duration.ofMillis(managers.random.nextInt(3000)));
        }
        managers.heal();
        managers.hosts.values().forEach(host -> host.disk.isFull = false);
        clients.forEach(SimulatedClient::stop);
        managers.hosts.keySet().forEach(id -> operator.ask(new Command.SetRole(id, Role.MANAGER), _ -> {}));
        managers.run(Duration.ofMinutes(2));

        assertThat(operator.isAnswered()).as("%s", managers).isTrue();
        assertThat(clients).allMatch(SimulatedClient::isAnswered, "all is well, and nothing is decided");
        assertThat(managers.failures).isEmpty();
        List<Peer> voting = managers.consensus("m0").quorum().voting();
        assertThat(voting).as("%s", managers).hasSameSizeAs(managers.hosts.values());
        byte[] first = managers.consensus("m0").state().toBytes();
        for (String id : managers.hosts.keySet()) {
            Consensus each = managers.consensus(id);
            assertThat(Arrays.equals(each.state().toBytes(), first))
                    .as("%s agrees", id)
                    .isTrue();
            clients.forEach(client -> client.check(each.state()));
        }
        assertThat(clients.stream().mapToInt(client -> client.answers).sum()).isGreaterThan(CLIENTS);
        return managers;
    }
}
