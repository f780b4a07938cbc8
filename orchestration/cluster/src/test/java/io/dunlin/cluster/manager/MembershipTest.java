package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that join a swarm, are promoted and demoted, change their address, and leave. */
@Tag("slow")
class MembershipTest {
    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;

    @BeforeEach
    void initSwarm() throws IOException {
        hosts = new LocalHosts(directory, "127.78.0");
        first = hosts.init("host", 1);
    }

    @AfterEach
    void tearDown() throws IOException {
        hosts.close();
    }

    private Membership join(String name, int place, Role role) throws IOException {
        return hosts.join(name, place, first.requireManager().token(role), first);
    }

    private Membership resume(String name, int place) throws IOException {
        return hosts.resume(name, place);
    }

    private void change(Command command) throws IOException {
        assertThat(first.change(command)).isEqualTo(Outcome.DONE);
    }

    private static int voting(Membership node) {
        return node.manager().map(manager -> manager.quorum().voting().size()).orElse(0);
    }

    @Test
    void aNodeIsPromotedAndDemoted() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        assertThatThrownBy(worker::requireManager)
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("this node is not a swarm manager")
                .hasMessageContaining("[127.78.0.1:2377]");

        change(new Command.SetRole(worker.node(), Role.MANAGER));
        await(() -> voting(worker) == 2);
        assertThat(worker.change(new Command.CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);

        change(new Command.SetRole(worker.node(), Role.WORKER));
        await(() -> worker.manager().isEmpty());
        await(() -> voting(first) == 1);
        await(
                () -> "the root's key is there",
                () -> Files.notExists(directory.resolve("w").resolve("manager")));

        change(new Command.SetRole(worker.node(), Role.MANAGER));
        await(() -> voting(worker) == 2);
    }

    /** Two managers restart on new ports, and the third gives each the other's address. */
    @Test
    void managersThatMoveAtOnceFindEachOther() throws Exception {
        Membership second = join("second", 2, Role.MANAGER);
        Membership third = join("third", 3, Role.MANAGER);
        await(() -> voting(third) == 3);
        second.close();
        third.close();
        Membership again = resume("second", 4);
        resume("third", 5);
        await(() -> again.find(third.node())
                .equals(Optional.of(
                        new InetSocketAddress(Address.parse(hosts.at(5)).toInetAddress(), LocalHosts.PORT))));
        first.close();
        assertThat(again.change(new Command.CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void aNodeThatLeavesIsRemoved() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        Membership second = join("second", 3, Role.MANAGER);
        await(() -> voting(first) == 2);
        worker.leave(false);
        assertThat(Memberships.exists(directory.resolve("w"))).isFalse();
        assertThatThrownBy(() -> second.leave(false)).hasMessageContaining("demote it first");
        second.leave(true);
        List<NodeEntry> left = first.requireManager().read(state -> List.copyOf(state.nodes()));
        assertThat(left).extracting(NodeEntry::name).containsExactly("host");

        assertThatThrownBy(() -> first.leave(false)).hasMessageContaining("this is its last manager");
        first.leave(true);
        assertThat(directory.resolve("host")).isEmptyDirectory();
    }

    @Test
    void halfOfFourManagersDemoteTheOthersIfTheyIncludeTheLeader() throws Exception {
        Membership second = join("second", 2, Role.MANAGER);
        Membership third = join("third", 3, Role.MANAGER);
        Membership fourth = join("fourth", 4, Role.MANAGER);
        await(() -> voting(second) == 4 && voting(fourth) == 4);
        third.close();
        fourth.close();

        change(new Command.SetRole(third.node(), Role.WORKER));
        change(new Command.SetRole(fourth.node(), Role.WORKER));

        await(() -> voting(second) == 2);
    }

    /** The other two managers are lost permanently. */
    @Test
    void aSurvivorForcesANewCluster() throws Exception {
        Membership second = join("second", 2, Role.MANAGER);
        join("third", 3, Role.MANAGER);
        await(() -> voting(second) == 3);
        change(new Command.CreateNetwork(NetworkEntry.of("a", "backend")));
        await(() -> hasNetwork(second)); // two of three commit a change, and this manager may not have been one of them
        hosts.close();
        Membership alone = hosts.put(Memberships.forceNewCluster(hosts.setup("second", 2), hosts.at(2)));
        assertThat(alone.change(new Command.CreateNetwork(NetworkEntry.of("b", "other"))))
                .isEqualTo(Outcome.DONE);
        assertThat(alone.network("BACKEND").id()).isEqualTo("a");

        // One of the lost managers returns.
        Membership back = resume("third", 3);
        await(() -> back.manager().isEmpty());
    }

    private static boolean hasNetwork(Membership manager) {
        try {
            return manager.requireManager().read(state -> !state.networks().isEmpty());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The only manager's disk is lost, and one worker remains. */
    @Test
    void aBackupIsRestoredOnAnotherHost() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        change(new Command.CreateNetwork(NetworkEntry.of("a", "backend")));
        assertThat(worker.change(new Command.Attach("a", worker.node(), "web", List.of())))
                .isEqualTo(Outcome.DONE);
        byte[] kept = first.requireManager().backup().toBytes();
        // this change is not in the backup
        change(new Command.SetNode(worker.node(), Availability.PAUSE, new TreeMap<>()));
        first.close();

        Membership again = hosts.put(Memberships.restore(hosts.setup("other", 1), hosts.at(1), Backup.read(kept)));
        assertThat(again.change(new Command.CreateNetwork(NetworkEntry.of("b", "other"))))
                .isEqualTo(Outcome.DONE);
        assertThat(worker.change(new Command.Attach("b", worker.node(), "web", List.of())))
                .isEqualTo(Outcome.DONE);
        await(() -> worker.assignments()
                .filter(news -> news.view().endpoints().size() == 2)
                .isPresent());
        assertThatThrownBy(() -> Backup.read(Arrays.copyOf(kept, 100))).hasMessageContaining("corrupt");
    }

    @Test
    void aManagerWithADamagedLogGetsEverythingFromTheOthers() throws Exception {
        Membership second = join("second", 2, Role.MANAGER);
        join("third", 3, Role.MANAGER);
        await(() -> voting(second) == 3);
        for (int i = 0; i < 10; i++) {
            change(new Command.CreateNetwork(NetworkEntry.of("n" + i, "n" + i)));
        }
        second.close();
        Path log = directory.resolve("second").resolve("manager").resolve("log");
        byte[] entries = Files.readAllBytes(log);
        entries[entries.length / 2] ^= 1;
        Files.write(log, entries);

        Membership again = resume("second", 2);
        await(() -> again.problem().contains("Demote it and promote it again"));
        change(new Command.SetRole(again.node(), Role.WORKER));
        await(() ->
                again.assignments().filter(news -> news.view().raftId() == 0).isPresent());
        change(new Command.SetRole(again.node(), Role.MANAGER));
        await(() -> voting(again) == 3);
        List<NetworkEntry> networks = again.requireManager().read(state -> List.copyOf(state.networks()));
        assertThat(networks).hasSize(10);
    }

    private void copyDiskOf(Membership worker) throws IOException {
        await(() -> worker.assignments().isPresent());
        Path copy = Files.createDirectories(directory.resolve("copy").resolve("node"));
        try (var files = Files.newDirectoryStream(directory.resolve("w").resolve("node"))) {
            for (Path file : files) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void aCloneIsDetectedAmongSeveralManagers() throws Exception {
        Membership manager = join("second", 4, Role.MANAGER);
        await(() -> voting(manager) == 2);
        Membership worker = join("w", 2, Role.WORKER);
        copyDiskOf(worker);
        Membership clone = resume("copy", 3);
        await(clone::isClone);
        assertThat(worker.isClone()).isFalse();
    }

    @Test
    void aCloneThatRestartsIsStillTheClone() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        copyDiskOf(worker);
        for (int i = 0; i < 2; i++) {
            Membership clone = resume("copy", 3);
            await(() -> clone.isClone() || worker.isClone());
            assertThat(worker.isClone()).isFalse();
            clone.close();
        }
    }

    /** The original may have received tasks since its disk was copied, and the first poll would deliver them. */
    @Test
    void aWorkerWithoutStoredTasksIsOnProbationToo() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        await(() -> worker.assignments().isPresent());
        worker.close();
        var setup = hosts.setup("w", 2);
        Host real = setup.host();
        var frozen = new Host(real.clock(), () -> 0, real.pause(), real.random());
        var again = new Membership.Setup("w", setup.directory(), setup.listen(), frozen, setup.commitTimeout());
        assertThat(hosts.put(Memberships.resume(again, hosts.at(2))).mayBeClone())
                .isTrue();
    }

    @Test
    void aClonedNodeIsDetected() throws Exception {
        Membership worker = join("w", 2, Role.WORKER);
        copyDiskOf(worker);
        Membership second = resume("copy", 3);
        await(() -> second.problem().contains("is running twice"));
        await(() -> worker.problem().isEmpty());
        assertThat(second.isClone()).isTrue();
        assertThat(worker.mayBeClone()).isFalse();

        assertThatThrownBy(() -> second.leave(false)).hasMessageContaining("is running twice");
        second.leave(true);
        boolean isMember =
                first.requireManager().read(state -> state.node(worker.node()).isPresent());
        assertThat(isMember).isTrue();
    }

    @Test
    void nodesOfOneNameAreToldApart() throws Exception {
        var setup = hosts.setup("other", 2);
        var same = new Membership.Setup("host", setup.directory(), setup.listen(), setup.host(), setup.commitTimeout());
        Membership second = hosts.put(
                Memberships.join(same, hosts.at(2), first.requireManager().token(Role.WORKER), first.managers()));
        await(() -> second.assignments().isPresent());
        assertThat(second.assignments().orElseThrow().view().name())
                .isEqualTo("host-" + second.node().substring(0, 6));
        assertThat(Files.exists(directory.resolve("other").resolve("node"))).isTrue();
    }

    @Test
    void aNodeThatCannotWriteItsDirectoryContactsNoManager() throws IOException {
        Files.createFile(directory.resolve("file"));
        var nobody = List.of(new InetSocketAddress(hosts.at(9), LocalHosts.PORT));

        assertThatThrownBy(() -> Memberships.join(
                        hosts.setup("file", 2),
                        hosts.at(2),
                        first.requireManager().token(Role.WORKER),
                        nobody))
                .isInstanceOf(JoinAbortedException.class)
                .hasMessageStartingWith("cannot write to the state directory " + directory.resolve("file"));
    }

    @Test
    void aFailureAfterAdmissionAbortsTheJoinAndTheSameKeysKeepTheName() throws Exception {
        var setup = hosts.setup("w", 2);
        var token = first.requireManager().token(Role.WORKER);
        var keys = Memberships.generateKeys(setup.host());
        Path obstacle = Files.createDirectories(setup.directory().resolve("node/level.new/obstacle"));

        assertThatThrownBy(() -> Memberships.join(setup, hosts.at(2), token, first.managers(), keys))
                .isInstanceOf(JoinAbortedException.class)
                .hasMessageContaining("has already admitted this node");

        Files.delete(obstacle);
        Membership worker = hosts.put(Memberships.join(setup, hosts.at(2), token, first.managers(), keys));
        await(() -> worker.assignments().isPresent());
        assertThat(worker.assignments().orElseThrow().view().name()).isEqualTo("w");
    }
}
