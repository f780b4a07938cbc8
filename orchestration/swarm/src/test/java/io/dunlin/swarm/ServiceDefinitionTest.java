package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the managers store and change service definitions. No node has a runner, so no task starts. */
class ServiceDefinitionTest {
    private static final ServiceDefinition WEB =
            ServiceDefinition.of(ServiceSpec.named("web")).network("front").tasks(TaskSpec.image("nginx"));

    private final MemorySwarm nodes = MemorySwarm.start();
    private Swarm swarm;

    @BeforeEach
    void begin() throws IOException {
        swarm = nodes.manager("h1").swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("front"));
        swarm.createNetwork(SwarmNetworkSpec.named("back"));
    }

    @AfterEach
    void end() throws IOException {
        nodes.close();
    }

    private SwarmService updateTasks(UnaryOperator<TaskSpec> change) throws IOException {
        return swarm.updateService(
                null, "web", web -> web.tasks(change.apply(web.tasks().orElseThrow())));
    }

    @Test
    void concurrentUpdatesLoseNothing() throws Exception {
        swarm.createService(WEB);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<SwarmService>> updates = IntStream.range(0, 12)
                    .<Callable<SwarmService>>mapToObj(i ->
                            () -> swarm.updateService(null, "web", web -> web.label("k" + i, "v")))
                    .toList();
            for (Future<SwarmService> update : threads.invokeAll(updates)) {
                update.get();
            }
        }
        assertThat(swarm.service(null, "web").labels()).hasSize(12);
    }

    @Test
    void aChangeOfLabelsAndPortsLeavesTheTasksAlone() throws IOException {
        TaskSpec before = swarm.createService(WEB.label("team", "shop")).tasks().orElseThrow();
        SwarmService after = swarm.updateService(
                null,
                "web",
                web -> web.labels(Map.of("tier", "1")).spec(web.spec().port(80)));
        assertThat(after.labels()).containsExactly(Map.entry("tier", "1"));
        assertThat(after.spec().ports()).hasSize(1);
        assertThat(after.tasks()).contains(before);
        assertThat(after.update()).isEmpty();
    }

    @Test
    void anAddedNetworkGetsItsOwnVirtualIp() throws IOException {
        SwarmService before = swarm.createService(WEB);
        SwarmService after = updateTasks(tasks -> tasks.set(TaskOption.NETWORK, NetworkAttachment.of("BACK", "www")));
        assertThat(after.networks()).extracting(SwarmService.Network::name).containsExactly("front", "back");
        assertThat(after.networks().getFirst()).isEqualTo(before.networks().getFirst());
        assertThat(after.networks().getLast().aliases()).containsExactly("www");
        assertThat(after.networks().getLast().vips())
                .hasSize(1)
                .doesNotContainAnyElementsOf(before.spec().vips());
        assertThat(updateTasks(tasks -> tasks.remove(TaskOption.NETWORK, "back"))
                        .tasks()
                        .orElseThrow()
                        .all(TaskOption.NETWORK))
                .containsExactly(NetworkAttachment.of("front"));
    }

    @Test
    void removingAnAliasDoesNotReturnAServiceToItsPreviousNetwork() throws IOException {
        swarm.createService(WEB);
        updateTasks(tasks -> tasks.set(TaskOption.NETWORK, NetworkAttachment.of("back", "www"))
                .remove(TaskOption.NETWORK, "front"));
        assertThat(updateTasks(tasks -> tasks.set(TaskOption.NETWORK, NetworkAttachment.of("back")))
                        .network())
                .isEqualTo("back");
    }

    @Test
    void aServiceMovesToAnotherNetworkAndIsRolledBack() throws IOException {
        swarm.createService(WEB);
        SwarmService moved = updateTasks(tasks ->
                tasks.set(TaskOption.NETWORK, NetworkAttachment.of("back")).remove(TaskOption.NETWORK, "front"));
        assertThat(moved.network()).isEqualTo("back");
        assertThat(updateTasks(tasks -> tasks).tasks()).isEqualTo(moved.tasks());
        assertThat(swarm.rollBack(null, "web").network()).isEqualTo("front");
    }

    @Test
    void aConfigCanBeReadBackButNotRemovedWhileInUse() throws IOException {
        var content = new byte[StoredConfig.MAX_BYTES];
        new Random(1).nextBytes(content);
        swarm.createConfig("site", content, Map.of("a", "b"));
        swarm.createSecret("site", new byte[1]);
        swarm.createService(WEB.tasks(TaskSpec.image("nginx").set(TaskOption.CONFIG, TaskConfig.named("site"))));
        assertThat(swarm.configContent("site")).isEqualTo(content);
        assertThat(swarm.config("site").labels()).containsExactly(Map.entry("a", "b"));
        assertThat(swarm.secrets()).extracting(SwarmSecret::name).containsExactly("site");
        assertThatThrownBy(() -> swarm.configContent(swarm.secret("site").id())).hasMessageContaining("not found");
        assertThatThrownBy(() -> swarm.removeConfig("site"))
                .hasMessageContaining("config site")
                .hasMessageContaining("web");
        swarm.removeService(null, "web");
        swarm.removeConfig("site");
        assertThat(swarm.configs()).isEmpty();
    }

    @Test
    void registryCredentialsAreHiddenAndSurviveUpdates() throws IOException {
        RegistryCredentials login = RegistryCredentials.of("images.example", "ci", "hunter2");
        TaskSpec before =
                swarm.createService(WEB.registryCredentials(login)).tasks().orElseThrow();
        assertThat(before.toMap() + " " + login).doesNotContain("hunter2");
        assertThat(swarm.secrets()).isEmpty();
        assertThat(swarm.updateService(null, "web", web -> web.registryCredentials(login))
                        .tasks())
                .contains(before);
        assertThat(swarm.updateTasks(null, "web", TaskSpec.image("nginx"), Replicas.of(2))
                        .tasks())
                .contains(before);
        RegistryCredentials rotated = RegistryCredentials.of("images.example", "ci", "hunter3");
        SwarmService after = swarm.updateService(null, "web", web -> web.registryCredentials(rotated));
        assertThat(after.tasks()).contains(before);
        assertThat(after.update()).isEmpty();
    }

    @Test
    void anImpossibleChangeIsRefused() throws IOException {
        SwarmService before = swarm.createService(WEB);
        assertThatThrownBy(() -> swarm.updateService(null, "web", web -> web.spec(ServiceSpec.named("www"))))
                .hasMessageContaining("cannot be changed");
        assertThatThrownBy(() -> swarm.updateService(null, "web", web -> web.replicas(Replicas.job(1))))
                .hasMessageContaining("from replicated to replicated-job");
        assertThatThrownBy(() -> swarm.updateService(null, "web", web -> web.label("a", "b\n")))
                .hasMessageContaining("line break");
        assertThatThrownBy(() -> updateTasks(tasks -> tasks.set(TaskOption.NETWORK, NetworkAttachment.of("bakc"))))
                .hasMessageContaining("network bakc not found");
        assertThatThrownBy(() -> updateTasks(tasks -> tasks.set(TaskOption.CONFIG, TaskConfig.named("none"))))
                .hasMessageContaining("config none");
        assertThatThrownBy(
                        () -> updateTasks(tasks -> tasks.mount("/a:/b").set(TaskOption.MOUNT, TaskMount.tmpfs("/b"))))
                .hasMessageContaining("two mounts");
        UpdatePolicy endless = UpdatePolicy.DEFAULT.delay(Duration.ofSeconds(Long.MAX_VALUE));
        assertThatThrownBy(() -> swarm.updateService(
                        null, "web", web -> web.replicas(web.replicas().rollback(endless))))
                .hasMessageContaining("the rollback delay of");
        assertThat(swarm.service(null, "web").tasks()).isEqualTo(before.tasks());
    }
}
