package io.dunlin.swarm;

import static io.dunlin.swarm.EndpointTasks.spec;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.FlowTimeouts;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.SwarmException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deploys, updates, rolls back and removes running services in the way that Docker's clients do. */
@Tag("slow")
class RedeploymentTest {
    private static final UpdatePolicy QUICK = UpdatePolicy.DEFAULT.monitor(Duration.ofMillis(200));
    private static final ServiceDefinition WEB = ServiceDefinition.of(ServiceSpec.named("My_Shop.v2_web"))
            .tasks(spec("v1").set(TaskOption.NETWORK, NetworkAttachment.of("My_Shop.v2_default", "Web_1.local")))
            .replicas(Replicas.of(1).update(QUICK))
            .published(List.of(PublishedPort.tcp(8080, 80)))
            .label("traefik.http.routers.web.rule", "Host(`a.example`) || ".repeat(400))
            .annotations(Map.of("client", "first\nversion"));

    private final EndpointTasks runner = new EndpointTasks();
    private final MemorySwarm nodes = MemorySwarm.start();
    private Swarm swarm;
    private SwarmNode worker;
    private SwarmNetwork network;

    @BeforeEach
    void start() throws IOException {
        swarm = nodes.manager("m").swarm();
        worker = nodes.runs(runner).worker("w");
        network = swarm.createNetwork(SwarmNetworkSpec.named("My_Shop.v2_default"));
    }

    @AfterEach
    void stop() throws IOException {
        runner.mayStop.complete(true);
        nodes.close();
    }

    private SwarmService service(String id) {
        try {
            return swarm.service(null, id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<SwarmTask> tasks() {
        try {
            return swarm.allTasks();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SwarmService awaitService(String id, Predicate<SwarmService> condition) {
        await(() -> condition.test(service(id)));
        return service(id);
    }

    private SwarmService awaitUpdate(String id, UpdateStatus.State state) {
        return awaitService(id, each -> each.update().map(UpdateStatus::state).equals(Optional.of(state)));
    }

    private SwarmService deploy(ServiceDefinition definition) throws IOException {
        return awaitService(swarm.createService(definition).id(), each -> each.running() == 1);
    }

    private SwarmService update(SwarmService service, UnaryOperator<ServiceDefinition> change) throws IOException {
        return swarm.updateService(null, service.id(), service.revision().index(), change);
    }

    private static ServiceDefinition changed(String command) {
        return WEB.tasks(spec(command).set(TaskOption.NETWORK, NetworkAttachment.of("My_Shop.v2_default")))
                .replicas(WEB.replicas().count(2))
                .published(List.of(PublishedPort.tcp(9090, 80)))
                .labels(Map.of("new", "label"))
                .annotations(Map.of("other", "second"));
    }

    private static void assertIsWeb(ServiceDefinition definition) {
        assertThat(definition.tasks()).isEqualTo(WEB.tasks());
        assertThat(definition.replicas().count()).isEqualTo(1);
        assertThat(definition.published()).isEqualTo(WEB.published());
        assertThat(definition.labels()).isEqualTo(WEB.labels());
        assertThat(definition.annotations()).isEqualTo(WEB.annotations());
        assertThat(definition.network()).contains("My_Shop.v2_default");
    }

    @Test
    void anUnchangedDefinitionRestartsNothingWhateverItsCredentials() throws IOException {
        ServiceDefinition once = ServiceDefinition.of(ServiceSpec.named("migrate"))
                .tasks(spec("job"))
                .replicas(Replicas.job(1));
        SwarmService web = deploy(WEB);
        SwarmService job = awaitService(swarm.createService(once).id(), each -> each.completed() == 1);

        for (String password : List.of("first", "first", "second")) {
            var login = RegistryCredentials.of("images.example", "ci", password);
            SwarmService again = update(web, _ -> WEB.registryCredentials(login));
            assertThat(again.revision()).isEqualTo(web.revision());
            assertThat(again.update()).isEmpty();
            assertThat(again.previous()).isEmpty();
            assertThat(update(job, _ -> once.registryCredentials(login)).completed())
                    .isEqualTo(1);
            await(() -> credentials(runner.started.getFirst()).equals(Optional.of(login)));
        }
        assertThat(tasks()).hasSize(2).allMatch(task -> task.isUpToDate() && task.isDesired());
        assertThat(worker.swarm().service(null, web.id()).annotations()).isEmpty();
    }

    private static Optional<RegistryCredentials> credentials(TaskOrder order) {
        try {
            return order.registryCredentials();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void anUpdateIsRevertedAsAWhole() throws IOException {
        SwarmService first = deploy(WEB);
        SwarmService second = update(first, _ -> changed("v2"));
        assertThat(second.revision().index()).isEqualTo(first.revision().index() + 1);
        assertThat(second.revision().created()).isEqualTo(first.revision().created());
        assertThat(awaitUpdate(first.id(), UpdateStatus.State.COMPLETED).revision())
                .isEqualTo(second.revision());
        assertThatThrownBy(() -> update(first, each -> each.label("late", "")))
                .isInstanceOfSatisfying(
                        SwarmException.class, e -> assertThat(e.reason()).isEqualTo(Reason.OUT_OF_SEQUENCE));

        SwarmService same = update(second, _ -> changed("v2"));
        assertThat(same.update()).isEmpty();
        assertIsWeb(same.previous().orElseThrow());

        SwarmService reverted = swarm.revertService(first.id(), same.revision().index());
        assertIsWeb(reverted.definition());
        assertThat(reverted.previous().orElseThrow().annotations()).containsOnlyKeys("other");
        assertThat(awaitUpdate(first.id(), UpdateStatus.State.ROLLBACK_COMPLETED)
                        .running())
                .isEqualTo(1);
    }

    @Test
    void revertingAChangeOfLabelsCompletesWithoutReplacingATask() throws IOException {
        SwarmService labelled = update(deploy(WEB), web -> web.label("a", "b"));
        assertIsWeb(
                swarm.revertService(labelled.id(), labelled.revision().index()).definition());
        awaitUpdate(labelled.id(), UpdateStatus.State.ROLLBACK_COMPLETED);
        assertThat(tasks()).hasSize(1);
    }

    @Test
    void aFailedUpdateIsRolledBackAsAWholeOnlyIfItWasConditional() throws IOException {
        UpdatePolicy policy = UpdatePolicy.DEFAULT.failureAction(UpdatePolicy.FailureAction.ROLLBACK);
        ServiceDefinition bad =
                changed("bad").replicas(Replicas.of(2).update(policy).rollback(QUICK));
        SwarmService failed = update(deploy(WEB), _ -> bad);
        SwarmService restored = awaitUpdate(failed.id(), UpdateStatus.State.ROLLBACK_COMPLETED);
        assertIsWeb(restored.definition());
        assertThat(restored.previous()).isEmpty();
        assertThat(restored.revision().index()).isGreaterThan(failed.revision().index());

        swarm.updateService(null, failed.id(), _ -> bad);
        restored = awaitService(failed.id(), each -> each.tasks().equals(WEB.tasks()));
        assertThat(restored.labels()).isEqualTo(bad.labels());
        assertThat(restored.previous()).isEmpty();
    }

    @Test
    void theTasksAreRolledBackEvenIfTheirOldPortHasBeenTaken() throws IOException {
        UpdatePolicy policy = UpdatePolicy.DEFAULT.failureAction(UpdatePolicy.FailureAction.ROLLBACK);
        SwarmService first = deploy(WEB);
        runner.mayStop = new CompletableFuture<>(); // This holds the update back until the port is taken.
        update(first, _ -> changed("bad").replicas(Replicas.of(1).update(policy).rollback(QUICK)));
        swarm.createService(ServiceDefinition.of(ServiceSpec.named("other")).published(WEB.published()));
        runner.mayStop.complete(true);

        SwarmService restored = awaitUpdate(first.id(), UpdateStatus.State.ROLLBACK_COMPLETED);
        assertThat(restored.tasks()).isEqualTo(WEB.tasks());
        assertThat(restored.published()).isEqualTo(changed("bad").published());
    }

    @Test
    void eachSpecificationKeepsTheLatestCredentialsOfItsRegistry() throws IOException {
        var first = RegistryCredentials.of("a.example", "ci", "first");
        var other = RegistryCredentials.of("b.example", "ci", "other");
        var rotated = RegistryCredentials.of("a.example", "ci", "rotated");
        // The old task keeps running, because the new one is watched for an hour.
        Replicas slow =
                Replicas.of(1).update(UpdatePolicy.DEFAULT.startFirst(true).monitor(Duration.ofHours(1)));
        SwarmService service = deploy(WEB.registryCredentials(first));
        TaskOrder old = runner.started.getFirst();

        service = update(service, _ -> changed("v2").replicas(slow).registryCredentials(other));
        await(() -> runner.started.size() == 2);
        assertThat(credentials(runner.started.getLast())).contains(other);
        assertThat(credentials(old)).contains(first);

        service = update(service, web -> web.registryCredentials(rotated));
        swarm.revertService(service.id(), service.revision().index());
        await(() -> credentials(old).equals(Optional.of(rotated)));
    }

    @Test
    void idleTimeoutsReachTheNodes() throws IOException {
        FlowTimeouts timeouts = FlowTimeouts.DEFAULT.udp(Duration.ofMinutes(1));
        SwarmService service = update(deploy(WEB), web -> web.spec(web.spec().timeouts(timeouts)));
        assertThat(service.spec().timeouts()).isEqualTo(timeouts);
        awaitOnWorker(service);
    }

    @Test
    void theEndpointModeChangesUnderARunningTask() throws IOException {
        SwarmService vip = deploy(WEB.published(List.of()));
        SwarmService roundRobin = update(vip, web -> web.spec(WEB.spec().dnsRoundRobin()));
        assertThat(roundRobin.spec().vips()).isEmpty();
        awaitOnWorker(roundRobin);

        SwarmService back = swarm.revertService(vip.id(), roundRobin.revision().index());
        assertThat(back.spec().mode()).isEqualTo(vip.spec().mode());
        assertThat(back.spec().vips()).hasSize(1);
        awaitOnWorker(back);
        assertThat(runner.started).hasSize(1);
    }

    private void awaitOnWorker(SwarmService service) {
        await(() -> worker.network(service.network())
                .services()
                .status(service.spec().name())
                .filter(status -> status.spec().equals(service.spec())
                        && status.backends().size() == 1)
                .isPresent());
    }

    @Test
    void anIsolatedServiceInTheIngressNetworkGetsItsVirtualIpWithItsFirstPort() throws IOException {
        ServiceDefinition alone = ServiceDefinition.of(ServiceSpec.named("alone"))
                .network("ingress")
                .tasks(spec("v1").set(TaskOption.ISOLATED, true));
        SwarmService service = deploy(alone);
        assertThat(service.spec()).isEqualTo(alone.spec());
        assertThat(update(service, _ -> alone).revision()).isEqualTo(service.revision());

        SwarmService published = update(service, each -> each.published(WEB.published()));
        assertThat(published.spec().vips()).hasSize(1);
        awaitOnWorker(published);
        assertThat(runner.started).hasSize(1);
    }

    @Test
    void aStackIsDeployedAgainWhileItsOldTasksAreStopping() throws IOException {
        swarm.createSecret("word", new byte[1]);
        ServiceDefinition web = WEB.tasks(WEB.tasks().orElseThrow().secret(TaskSecret.named("word")));
        SwarmService old = deploy(web);
        assertThat(tasks().getFirst().addresses().get(network.name()))
                .singleElement()
                .matches(network.subnets().getFirst()::contains);

        runner.mayStop = new CompletableFuture<>();
        swarm.removeService(null, old.id());
        swarm.removeSecret("word");
        swarm.removeNetwork(network.name(), false);
        assertThat(tasks())
                .singleElement()
                .matches(task -> !task.isDesired() && task.serviceId().equals(old.id()));

        SwarmNetwork next = swarm.createNetwork(SwarmNetworkSpec.named(network.name()));
        swarm.createSecret("word", new byte[2]);
        String id = swarm.createService(web).id();
        assertThat(swarm.allTasks(id))
                .singleElement()
                .matches(task -> task.isPending() && task.why().contains("removed network My_Shop.v2_default"));

        runner.mayStop.complete(true);
        awaitService(id, each -> each.running() == 1);
        assertThat(tasks()).singleElement().matches(task -> task.failures() == 0);
        assertThat(runner.started.getLast().network().spec().subnets()).isEqualTo(next.subnets());
    }

    @Test
    void tasksThatCannotBePlacedArePendingWithStableIds() throws IOException {
        String id =
                swarm.createService(WEB.replicas(Replicas.of(3).mostOnNode(1))).id();
        awaitService(id, each -> each.running() == 1);

        List<SwarmTask> pending = tasks().stream().filter(SwarmTask::isPending).toList();
        assertThat(pending).extracting(SwarmTask::slot).containsExactly(2, 3);
        assertThat(pending).extracting(SwarmTask::id).doesNotHaveDuplicates().allMatch(each -> each.length() == 25);
        assertThat(pending)
                .allMatch(task ->
                        task.why().contains("no suitable node") && task.nodeId().isEmpty());
        assertThat(swarm.allTasks(id)).hasSize(3).containsAll(pending);
        assertThat(swarm.tasks(null, id)).hasSize(1);
        assertThat(swarm.allTasks("unknown")).isEmpty();
    }
}
