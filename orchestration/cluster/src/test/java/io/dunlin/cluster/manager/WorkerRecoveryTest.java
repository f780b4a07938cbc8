package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a node keeps following its managers despite full disks, corrupt files and address changes, and reports
 * each problem.
 */
@Tag("slow")
class WorkerRecoveryTest {
    private static final List<String> FILES = List.of("news", "managers", "level", "credentials.pem");

    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;

    @BeforeEach
    void initSwarm() throws IOException {
        hosts = new LocalHosts(directory, "127.78.38");
        first = hosts.init("m1", 1);
        assertThat(first.change(new Command.CreateNetwork(NetworkEntry.of("n", "backend"))))
                .isEqualTo(Outcome.DONE);
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    private Membership join(String name, int place, Role role) throws IOException {
        Membership node = hosts.join(name, place, first.requireManager().token(role), first);
        await(() -> node.assignments().isPresent());
        return node;
    }

    private List<InetSocketAddress> at(int place) {
        return List.of(new InetSocketAddress(hosts.at(place), LocalHosts.PORT));
    }

    private static int endpoints(Membership node) {
        return node.assignments().orElseThrow().view().endpoints().size();
    }

    private static void attach(Membership node, String endpoint) throws IOException {
        int before = endpoints(node);
        assertThat(node.change(new Command.Attach("n", node.node(), endpoint, List.of())))
                .isEqualTo(Outcome.DONE);
        await(node::problem, () -> endpoints(node) > before);
    }

    /**
     * Returns a path that makes every write of the file fail, even for root, by putting a directory in place of its
     * temporary file.
     */
    private Path obstacle(String file) {
        return directory.resolve("w/node/" + file + ".new/full");
    }

    private void fillDisk() throws IOException {
        for (String file : FILES) {
            Files.createDirectories(obstacle(file));
        }
    }

    private void freeDisk() throws IOException {
        for (String file : FILES) {
            Files.delete(obstacle(file));
        }
    }

    @Test
    void aWorkerWithoutMemoryForItsAssignmentsSaysSo() throws IOException {
        Membership worker = join("w", 2, Role.WORKER);
        var isShort = new AtomicBoolean();
        worker.addListener(_ -> {
            if (isShort.get()) {
                throw new OutOfMemoryError("simulated by the test");
            }
        });

        isShort.set(true);
        assertThat(worker.change(new Command.Attach("n", worker.node(), "web", List.of())))
                .isEqualTo(Outcome.DONE);
        await(() -> worker.problem().contains("simulated by the test"));

        isShort.set(false);
        await(worker::problem, () -> worker.problem().isEmpty());
    }

    @Test
    void aNodeOnAFullDiskFollowsItsManagersAndCatchesUpOnWriting() throws IOException {
        Membership before = join("w", 2, Role.WORKER);
        attach(before, "stored");
        before.close();
        fillDisk();

        Membership worker = hosts.resume("w", 2);
        assertThat(endpoints(worker)).isEqualTo(1);
        attach(worker, "in-memory");
        assertThat(worker.storageProblem()).contains("cannot write " + directory.resolve("w/node/news"));
        await(worker::problem, worker::reachesManagers);

        freeDisk();
        await(worker::storageProblem, () -> worker.storageProblem().isEmpty());
        hosts.close();
        assertThat(endpoints(hosts.resume("w", 2))).isEqualTo(2);
    }

    @Test
    void aCaRotationWaitsForANodeThatCannotStoreItsNewCertificate() throws IOException {
        Membership worker = join("w", 2, Role.WORKER);
        fillDisk();
        first.requireManager().rotateRootCa();

        await(worker::problem, () -> worker.problem().contains("cannot renew this node's certificate"));
        attach(worker, "meanwhile");
        assertThat(first.requireManager().uncertified()).contains("w");

        freeDisk();
        await(
                worker::problem,
                () -> worker.assignments().orElseThrow().view().roots().size() == 1);
    }

    @Test
    void aNodeThatLostTheManagerAddressesReportsItAndCanRejoin() throws IOException {
        join("w", 2, Role.WORKER).close();
        Files.writeString(directory.resolve("w/node/managers"), "");

        Membership worker = hosts.resume("w", 2);
        await(worker::problem, () -> worker.problem().contains("swarm join MANAGER"));
        worker.findManagers(at(1));
        await(worker::problem, () -> worker.problem().isEmpty());
    }

    @Test
    void damagedCredentialsAreNamedWithARemedyThatWorks() throws IOException {
        join("w", 2, Role.WORKER);
        hosts.close();
        Path ofWorker = Files.writeString(directory.resolve("w/node/credentials.pem"), "");
        Path ofManager = Files.writeString(directory.resolve("m1/node/credentials.pem"), "garbage");
        Path spare = directory.resolve("m1/manager/credentials.pem");

        assertThatThrownBy(() -> hosts.resume("w", 2)).hasMessageContainingAll(ofWorker + " is corrupt", "join again");
        assertThatThrownBy(() -> hosts.resume("m1", 1))
                .hasMessageContainingAll(ofManager + " is corrupt", "copy " + spare);

        Files.copy(spare, ofManager, StandardCopyOption.REPLACE_EXISTING);
        attach(hosts.resume("m1", 1), "web");
    }

    @Test
    void threeManagersThatAllMoveFindEachOtherThroughOne() throws IOException {
        Membership second = join("m2", 2, Role.MANAGER);
        Membership third = join("m3", 3, Role.MANAGER);
        for (Membership each : List.of(first, second, third)) {
            await(() -> each.manager()
                    .filter(manager -> manager.quorum().voting().size() == 3)
                    .isPresent());
        }
        hosts.close();

        Membership m1 = hosts.resume("m1", 11);
        Membership m2 = hosts.resume("m2", 12);
        Membership m3 = hosts.resume("m3", 13);
        m2.findManagers(at(11));
        m3.findManagers(at(11));

        attach(m3, "web");
        await(() -> m2.find(m3.node()).stream().toList().equals(at(13)));
        m1.close();
        attach(m2, "db");
        assertThat(List.of(m2.node(), m3.node())).containsExactly(second.node(), third.node());
    }
}
