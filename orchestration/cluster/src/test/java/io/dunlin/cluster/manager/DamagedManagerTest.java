package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a node survives damage to its manager's files, reports the file, and suggests a remedy that works. */
@Tag("slow")
class DamagedManagerTest {
    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;

    @BeforeEach
    void initSwarm() throws IOException {
        hosts = new LocalHosts(directory, "127.78.37");
        first = hosts.init("host", 1);
        create(first, "stored");
        await(() -> first.assignments().isPresent());
    }

    @AfterEach
    void tearDown() throws IOException {
        hosts.close();
    }

    private static void create(Membership node, String network) throws IOException {
        assertThat(node.change(new Command.CreateNetwork(NetworkEntry.of(network, network))))
                .isEqualTo(Outcome.DONE);
    }

    private static void assertManages(Membership node) throws IOException {
        assertManages(node, "later");
    }

    private static void assertManages(Membership node, String newNetwork) throws IOException {
        await(node::problem, () -> node.manager().isPresent());
        create(node, newNetwork);
        assertThat(node.requireManager().find(state -> state.network("stored")).id())
                .isEqualTo("stored");
    }

    private Path file(String node, String name) {
        return directory.resolve(node).resolve("manager").resolve(name);
    }

    private Membership resumeWithEmpty(Membership node, String name, int place, String file) throws IOException {
        node.close();
        Files.write(file(name, file), new byte[0]);
        return hosts.resume(name, place);
    }

    private static int voting(Membership node) {
        return node.manager().map(manager -> manager.quorum().voting().size()).orElse(0);
    }

    private Membership joinManager(String name, int place) throws IOException {
        Membership node = hosts.join(name, place, first.requireManager().token(Role.MANAGER), first);
        await(() -> voting(node) == place && voting(first) == place);
        await(() -> node.assignments()
                .filter(news -> news.view().managers().size() == place)
                .isPresent());
        return node;
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "root.pem"})
    void theOnlyManagerContinuesAsAWorkerUntilABackupIsRestored(String name) throws IOException {
        Backup backup = first.requireManager().backup();
        Membership again = resumeWithEmpty(first, "host", 1, name);
        assertThat(again.assignments()).isPresent();
        assertThat(again.manager()).isEmpty();
        assertThat(again.problem()).contains(file("host", name) + " is corrupt", "swarm restore FILE");
        assertThatThrownBy(again::requireManagerLog).hasMessage(again.problem());

        again.leave(true);
        assertManages(hosts.put(Memberships.restore(hosts.setup("host", 1), hosts.at(1), backup)));
    }

    @Test
    void theOnlyManagerReplacesADamagedVoteByForcingANewCluster() throws IOException {
        Membership again = resumeWithEmpty(first, "host", 1, "vote");
        assertThat(again.problem()).contains(file("host", "vote") + " is corrupt", "--force-new-cluster");
        again.requireManagerLog();
        again.close();
        assertManages(hosts.put(Memberships.forceNewCluster(hosts.setup("host", 1), hosts.at(1))));
    }

    @Test
    void aManagerReplacesItsDamagedCertificateAndReportsIt() throws IOException {
        Membership again = resumeWithEmpty(first, "host", 1, "credentials.pem");
        assertManages(again);
        assertThat(again.problem()).contains(file("host", "credentials.pem") + " was corrupt");
        assertThat(again.network("stored").id()).isEqualTo("stored"); // over TLS
    }

    @Test
    void aManagerWhoseDirectoryIsGoneDoesNotReuseItsRaftIdentity() throws IOException {
        joinManager("second", 2);
        Membership third = joinManager("third", 3);
        await(() -> Files.exists(directory.resolve("third").resolve("node").resolve("seat")));
        third.close();
        MembershipFiles.ofManager(file("third", "")).delete();
        Membership again = hosts.resume("third", 3);
        assertThat(again.problem()).contains("has lost its files", "node demote third");

        assertThat(first.change(new Command.SetRole(again.node(), Role.WORKER))).isEqualTo(Outcome.DONE);
        assertThat(first.change(new Command.SetRole(again.node(), Role.MANAGER)))
                .isEqualTo(Outcome.DONE);
        await(() -> voting(again) == 3);
        assertManages(again);
        await(again::problem, () -> again.managerProblem().isEmpty());

        // A corrupt root CA needs no new Raft identity, because the other managers have a copy.
        assertManages(resumeWithEmpty(again, "third", 3, "root.pem"), "last");
    }

    @Test
    void oneOfTwoManagersComesBackAfterTheOtherForcesANewCluster() throws IOException {
        Membership again = resumeWithEmpty(joinManager("second", 2), "second", 2, "vote");
        assertThat(again.problem()).contains("--force-new-cluster\" there", "node promote second");

        first.close();
        Membership alone = hosts.put(Memberships.forceNewCluster(hosts.setup("host", 1), hosts.at(1)));
        assertThat(alone.change(new Command.SetRole(again.node(), Role.MANAGER)))
                .isEqualTo(Outcome.DONE);
        await(again::problem, () -> voting(again) == 2);
        assertManages(again);
    }

    @Test
    void aRestoreThatFailsLeavesNoFiles() throws IOException {
        Backup backup = first.requireManager().backup();
        try (var _ =
                new ServerSocket(LocalHosts.PORT, 1, Address.parse(hosts.at(2)).toInetAddress())) {
            assertThatThrownBy(() -> Memberships.restore(hosts.setup("other", 2), hosts.at(2), backup))
                    .hasMessageContaining("cannot listen");
        }
        assertThat(directory.resolve("other")).isEmptyDirectory();
    }

    @Test
    void anExceptionDuringAPromotionIsReportedAndRetried() throws IOException {
        var isBroken = new AtomicBoolean(true);
        Membership.Setup plain = hosts.setup("second", 2);
        Host real = plain.host();
        InstantSource clock = () -> {
            if (isBroken.get() && Thread.currentThread().getName().equals("dunlin-role-reconciler")) {
                throw new IllegalStateException("no time");
            }
            return real.clock().instant();
        };
        var host = new Host(clock.withZone(ZoneOffset.UTC), real.nanoClock(), real.pause(), real.random());
        var setup = new Membership.Setup(plain.name(), plain.directory(), plain.listen(), host, plain.commitTimeout());
        Membership second = hosts.put(
                Memberships.join(setup, hosts.at(2), first.requireManager().token(Role.WORKER), first.managers()));
        assertThat(first.change(new Command.SetRole(second.node(), Role.MANAGER)))
                .isEqualTo(Outcome.DONE);
        await(second::problem, () -> second.problem().contains("no time"));
        isBroken.set(false);
        await(second::problem, () -> voting(second) == 2 && second.problem().isEmpty());
    }

    @Test
    void anExceptionInAReadReachesTheCallerAsItIs() throws IOException {
        var thrown = new IllegalStateException("network not found");
        Manager manager = first.requireManager();
        assertThatThrownBy(() -> manager.find(_ -> Optional.of(Optional.empty().orElseThrow(() -> thrown))))
                .isSameAs(thrown);
        assertManages(first);
    }
}
