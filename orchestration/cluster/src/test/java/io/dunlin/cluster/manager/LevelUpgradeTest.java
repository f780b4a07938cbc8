package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the format level is raised, and the additions of level 7, with real managers and workers. */
@Tag("slow")
class LevelUpgradeTest {
    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;
    private Membership worker;

    @BeforeEach
    void aManagerAndAWorker() throws IOException {
        hosts = new LocalHosts(directory, "127.78.47");
        first = hosts.init("m1", 1);
        worker = join("w", 2, Role.WORKER);
        commit(first, new Command.CreateNetwork(NetworkEntry.of("n", "backend")));
        commit(first, new Command.CreateService(ServiceEntry.of("s", "n", "web")));
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    private Membership join(String name, int place, Role role) throws IOException {
        Membership node = hosts.join(name, place, first.requireManager().token(role), first);
        awaitView(node, _ -> true);
        return node;
    }

    private static void commit(Membership node, Command command) throws IOException {
        assertThat(node.change(command)).isEqualTo(Outcome.DONE);
    }

    private static void awaitView(Membership node, Predicate<NodeView> condition) {
        await(
                node::problem,
                () -> node.assignments()
                        .map(Assignments::view)
                        .filter(condition)
                        .isPresent());
    }

    private void startTask(String run) throws IOException {
        commit(first, new Command.PlanTasks(0, List.of(TaskEntry.of("t", "s", 1, worker.node(), run)), List.of()));
        awaitView(
                worker, view -> view.tasks().filter(tasks -> tasks.size() == 1).isPresent());
    }

    @Test
    void aNewSwarmStartsAtTheNewestLevel() throws IOException {
        assertThat(first.requireManager().read(ClusterState::level)).isEqualTo(ClusterState.NEWEST_LEVEL);
    }

    @Test
    void theLeaderRaisesTheLevelOfARestoredSwarmOnceTheLastWorkerHasReportedItsUpgrade() throws Exception {
        commit(first, new Command.SetLevel(worker.node(), ClusterState.HEARTBEAT_LEVEL));
        Backup current = first.requireManager().backup();
        byte[] state = current.state().toBytes();
        ByteBuffer.wrap(state).putInt(ClusterState.HEARTBEAT_LEVEL); // Later formats add no field to this state.
        var beforeUpgrade = new Backup(current.root().toPem(), current.index(), state);
        assertThat(beforeUpgrade.state().level()).isEqualTo(ClusterState.HEARTBEAT_LEVEL);

        first.close();
        first = hosts.put(Memberships.restore(restoredSetup(), hosts.at(1), beforeUpgrade));

        assertThat(first.requireManager()
                        .<Integer>find(restored ->
                                Optional.of(restored.level()).filter(level -> level > ClusterState.HEARTBEAT_LEVEL)))
                .isEqualTo(ClusterState.NEWEST_LEVEL);
    }

    @Test
    void aLostManagerOfAnOldVersionBlocksChangesUntilItIsDemoted() throws IOException {
        var managers = new MemoryManagers(Host.of(Clock.systemUTC(), new SecureRandom()), IpamConfig.defaults(), 4789);
        MemoryClusterMember member = managers.join("m", new InetSocketAddress(0), Role.MANAGER);
        ClusterStore store = member.requireManager();
        assertThat(store.change(new Command.AddNode(NodeEntry.of("x", "lost", Role.MANAGER, 8, 0), "")))
                .isEqualTo(Outcome.DONE);
        var create = new Command.CreateNetwork(NetworkEntry.of("n", "backend"));

        assertThat(store.change(create)).asString().contains("upgrade \"lost\" (x)", "node demote");
        assertThat(store.read(ClusterState::networks)).isEmpty();

        assertThat(store.change(new Command.SetRole("x", Role.WORKER))).isEqualTo(Outcome.DONE);
        assertThat(store.change(create)).isEqualTo(Outcome.DONE);
        assertThat(store.read(ClusterState::level)).isEqualTo(ClusterState.MIN_LEVEL);
    }

    /** Returns the setup of a host that replaces the first manager, with its name and address but none of its files. */
    private Membership.Setup restoredSetup() {
        Membership.Setup setup = hosts.setup("restored", 1);
        return new Membership.Setup("m1", setup.directory(), setup.listen(), setup.host(), setup.commitTimeout());
    }

    @Test
    void aConfigIsReadableOnManagersAndByItsTasksOnly() throws IOException {
        Membership second = join("m2", 3, Role.MANAGER);
        await(second::problem, () -> second.manager().isPresent());
        var content = new byte[500 << 10];
        new Random(1).nextBytes(content);
        Manager follower = second.requireManager();
        var config = new SecretEntry("c", "config:site", follower.encryptSecret("config:site", content), 0);
        var secret = new SecretEntry("p", "password", follower.encryptSecret("password", new byte[1]), 0);
        commit(second, new Command.CreateSecret(config));
        assertThat(first.requireManager().decrypt(config)).isEqualTo(content);
        assertThatThrownBy(() -> follower.decrypt(secret)).hasMessageContaining("available only to its tasks");

        assertThatThrownBy(() -> worker.secret("config:site")).hasMessage("no task on this node uses config site");
        startTask(new EncodedTaskSpec(List.of("config:site"), "{}").text());
        assertThat(worker.secret("config:site")).isEqualTo(content);
        commit(worker, new Command.ReportTasks(worker.node(), List.of(new TaskReport("t", TaskPhase.ENDED, ""))));
        awaitView(worker, view -> view.finishedTasks().equals(List.of("t")));
        assertThatThrownBy(() -> worker.secret("config:site")).hasMessage("no task on this node uses config site");
    }

    @Test
    void aFullDiskLeavesNoFileWithOutdatedAccessRules() throws IOException {
        startTask("{}");
        Path news = directory.resolve("w/node/news");
        Path obstacle = Files.createDirectories(directory.resolve("w/node/news.new/full"));
        assertThat(news).exists();

        commit(first, new Command.UpdateService("s", List.of(), new TreeMap<>(Map.of(ServiceKeys.ALLOW_FROM, "api"))));
        awaitView(worker, view -> view.services().getFirst().hasRules());
        assertThat(news).doesNotExist();
        Files.delete(obstacle);
        await(worker::problem, () -> Files.exists(news));
    }

    @Test
    void aFullDiskLeavesNoFileThatShowsAStartedTaskAsNotStarted() throws IOException {
        startTask("{}");
        Path news = directory.resolve("w/node/news");
        // A directory in place of the temporary file makes every write fail, even for root.
        Path obstacle = Files.createDirectories(directory.resolve("w/node/news.new/full"));
        commit(worker, new Command.Attach("n", worker.node(), "unrelated", List.of()));
        awaitView(worker, view -> !view.endpoints().isEmpty());
        assertThat(news).exists();

        commit(worker, new Command.ReportTasks(worker.node(), List.of(new TaskReport("t", TaskPhase.STARTING, ""))));
        awaitView(worker, view -> view.tasks().orElseThrow().getFirst().isStarted());
        assertThat(news).doesNotExist();
        Files.delete(obstacle);
        await(worker::problem, () -> Files.exists(news));
    }
}
