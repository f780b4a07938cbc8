package io.dunlin.node.state.services;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.AccessPolicy;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PolicyStoreTest {
    private static final AccessPolicy API = AccessPolicy.allowFrom("api:5432");

    private final GossipedPolicies policies = empty();

    private static GossipedPolicies empty() {
        return new GossipedPolicies("n1", new Vni(4096), (_, _) -> {});
    }

    private void store(Path file) throws IOException {
        PolicyStore store = PolicyStore.load(file, "blue", Supervisor.standalone());
        store.save("backend", policies);
        store.close();
    }

    private static GossipedPolicies restored(Path file, String cluster, String network) throws IOException {
        GossipedPolicies restored = empty();
        PolicyStore.load(file, cluster, Supervisor.standalone()).restore(network, restored);
        return restored;
    }

    @Test
    void revisionsAndRemovalsAreRestoredOnlyInTheirOwnNetworkAndCluster(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("state/policies");
        String[] many = IntStream.range(0, AccessPolicy.MAX_RULES)
                .mapToObj(i -> "endpoint=a-name-that-needs-several-rows-" + i)
                .toArray(String[]::new);
        policies.set("db", AccessPolicy.allowFrom(many).audit(), 10);
        policies.set("web", AccessPolicy.OPEN, 20);
        store(file);

        assertThat(restored(file, "blue", "backend").revisions()).hasSize(2).isEqualTo(policies.revisions());
        assertThat(restored(file, "blue", "frontend").revisions()).isEmpty();
        assertThat(restored(file, "green", "backend").revisions()).isEmpty();
    }

    @Test
    void aNodeThatHasSeenNoRuleWritesNothing(@TempDir Path directory) throws IOException {
        policies.set("db", AccessPolicy.OPEN, 10);
        store(directory.resolve("state/policies"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void everyTruncationAndEveryDamagedByteIsRefused(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("policies");
        policies.set("db", API, 10);
        store(file);
        byte[] content = Files.readAllBytes(file);

        for (int i = 0; i < content.length; i++) {
            byte[] damaged = content.clone();
            damaged[i] ^= 1;
            for (byte[] bad : new byte[][] {damaged, Arrays.copyOf(content, i)}) {
                Files.write(file, bad);
                assertThatThrownBy(() -> PolicyStore.load(file, "blue", Supervisor.standalone()))
                        .isInstanceOf(IOException.class)
                        .hasMessageContainingAll(file.toString(), "delete it");
            }
        }
    }

    @Test
    void onlyTheLatestUnwrittenRulesAreMarkedAndOnlyInTheirClusterAndNetwork(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("policies");
        policies.set("stored", API, 10);
        store(file);
        Files.createDirectories(directory.resolve("policies.new/obstacle"));
        policies.set("removed", AccessPolicy.OPEN, 20);
        for (int time : new int[] {30, 40}) {
            policies.set("db", API, time);
            store(file);
        }

        PolicyStore store = PolicyStore.load(file, "blue", Supervisor.standalone());
        assertThat(store.unstoredTime("backend", "db")).isEqualTo(40);
        assertThat(store.unstoredTime("frontend", "db")).isNegative();
        assertThat(PolicyStore.load(file, "green", Supervisor.standalone()).unstoredTime("backend", "db"))
                .isNegative();
        assertThat(directory.toFile().list((_, name) -> name.contains(".lost-")))
                .hasSize(1);
    }

    @Test
    void aFailedWriteIsReportedAndRetried(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("state/policies");
        PolicyStore store = PolicyStore.load(file, "blue", Supervisor.standalone());
        Path obstacle = Files.createFile(directory.resolve("state"));
        policies.set("db", API, 10);
        store.save("backend", policies);
        await(() -> store.failure().isPresent());

        Files.delete(obstacle);
        await(() -> store.failure().isEmpty());

        assertThat(restored(file, "blue", "backend").get("db")).isEqualTo(API);
        store.close();
    }
}
