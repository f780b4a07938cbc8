package io.dunlin.compatibility.recorded;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins how services are stored, read back and scheduled, and the messages with which changes are rejected. */
@Tag("slow")
class RecordedOperationsTest {
    private static final int OPERATIONS = 160;
    private static final int SCHEDULED_OPERATIONS = 50;

    /** The number of scenarios that share the foreign settings. */
    private static final int PARTS = 4;

    private static final MemorySwarm BYSTANDERS = MemorySwarm.start();

    private static OverlayNode node;

    @BeforeAll
    static void startNode() throws IOException {
        node = BYSTANDERS.manager("bystander").overlay();
    }

    @AfterAll
    static void stopNode() throws IOException {
        BYSTANDERS.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"level-9", "level-10", "swarm-4", "swarm-5", "swarm-6", "swarm-7", "swarm-8"})
    void randomChangesStoreTheRecordedEntries(String origin) throws IOException {
        var scenario = new Scenario("changes-" + origin, origin);
        for (int i = 0; i < OPERATIONS; i++) {
            scenario.user.act();
        }
        scenario.transcript.assertMatchesRecording();
    }

    @ParameterizedTest
    @CsvSource({"1, level-9", "2, level-9", "3, level-9", "4, level-10", "5, level-10", "6, swarm-6", "7, swarm-8"})
    void theSchedulerCommitsTheRecordedPlans(int seed, String origin) throws IOException {
        var scenario = new Scenario("plans-" + seed, origin);
        for (int i = 0; i < SCHEDULED_OPERATIONS; i++) {
            scenario.user.act();
            scenario.cluster.disturb();
            scenario.cluster.run(scenario.choose.of(1, 3, 12));
        }
        scenario.transcript.assertMatchesRecording();
    }

    /** An update that names a revision is rolled back as a whole, and any other only in its task specification. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void automaticRollbacksRestoreWhatIsRecorded(boolean namesRevision) throws IOException {
        var scenario = new Scenario(namesRevision ? "rollback-whole" : "rollback-tasks", "level-9");
        Swarm swarm = scenario.user.swarm;
        UpdatePolicy policy = UpdatePolicy.DEFAULT.failureAction(UpdatePolicy.FailureAction.ROLLBACK);
        for (Replicas replicas : List.of(Replicas.of(3), Replicas.onEveryNode())) {
            ServiceDefinition good = ServiceDefinition.of(
                            ServiceSpec.named("web").port(80))
                    .network("front")
                    .tasks(TaskSpec.image("good"))
                    .replicas(replicas.update(policy));
            ServiceDefinition broken = good.tasks(TaskSpec.image(RandomDefinitions.BROKEN))
                    .replicas(Replicas.of(4).update(policy.startFirst(true)))
                    .published(PublishedPort.parse("8080:80"))
                    .label("team", "red")
                    .registryCredentials(new RegistryCredentials("a.example", "user", "one", ""));
            scenario.user.step("create", () -> swarm.createService(good));
            scenario.cluster.run(4);
            long index = swarm.service(null, "web").revision().index();
            scenario.user.step(
                    "deploy",
                    () -> namesRevision
                            ? swarm.updateService(null, "web", index, _ -> broken)
                            : swarm.updateTasks(null, "web", broken.tasks().orElseThrow(), broken.replicas()));
            scenario.cluster.run(30);
            scenario.user.step("roll back", () -> swarm.rollBack(null, "web"));
            scenario.user.step("remove", () -> swarm.removeService(null, "web"));
        }
        scenario.transcript.assertMatchesRecording();
    }

    /** Stores each foreign value in a service that is in the middle of an update, and then uses the service. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void foreignSettingsAreTreatedAsRecorded(int part) throws IOException {
        var scenario = new Scenario("foreign-" + part, "level-9");
        RecordingUser user = scenario.user;
        Swarm swarm = user.swarm;
        user.step(
                "create",
                () -> swarm.createService(
                        ServiceDefinition.of(ServiceSpec.named("web").port(80))
                                .network("front")
                                .published(PublishedPort.parse("8080:80"))
                                .policy(AccessPolicy.allowFrom("10.0.0.0/8"))
                                .tasks(TaskSpec.image("good"))
                                .replicas(Replicas.of(2).rollback(UpdatePolicy.DEFAULT))));
        scenario.cluster.run(3);
        user.step("deploy", () -> swarm.updateService(null, "web", RecordedOperationsTest::redeploy));
        ServiceEntry original = user.entry("web").orElseThrow();
        for (int i = part; i < ForeignSettings.ALL.size(); i += PARTS) {
            List<String> row = ForeignSettings.ALL.get(i);
            for (String value : row.subList(1, row.size())) {
                var settings = new TreeMap<>(original.settings());
                settings.put(row.getFirst(), value);
                user.step("store " + row.getFirst(), () -> user.store(original, settings));
                scenario.cluster.run(1);
                List<RecordingUser.Operation> operations = List.of(
                        () -> swarm.updateService(null, "web", same -> same),
                        () -> swarm.updateService(null, "web", RecordedOperationsTest::redeploy),
                        () -> swarm.rollBack(null, "web"),
                        () -> swarm.revertService(
                                "web", swarm.service(null, "web").revision().index()));
                for (RecordingUser.Operation operation : operations) {
                    var _ = user.store(original, settings);
                    user.step("operation " + operations.indexOf(operation) + " on " + row.getFirst(), operation);
                }
            }
        }
        scenario.transcript.assertMatchesRecording();
    }

    private static ServiceDefinition redeploy(ServiceDefinition service) {
        return service.tasks(service.tasks().orElseThrow().again());
    }

    private static final class Scenario {
        final Transcript transcript;
        final Choices choose;
        final RecordingManager manager;
        final RecordingUser user;
        final ScriptedCluster cluster;

        Scenario(String name, String origin) throws IOException {
            transcript = new Transcript(name);
            choose = new Choices(name);
            manager = new RecordingManager(origin, transcript);
            user = new RecordingUser(manager, node, transcript, choose);
            cluster = new ScriptedCluster(manager, user, transcript, choose);
            manager.upgradeNodes(origin.equals("level-10") ? 10 : 9);
            manager.raiseFor(9);
            manager.reportCapacities();
            user.step("create a secret", () -> user.swarm.createSecret("password", new byte[1]));
        }
    }
}
