package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests root CA rotation while nodes join, stop and restart. */
@Tag("slow")
class RootRotationTest {
    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;
    private Membership second;

    @BeforeEach
    void twoManagers() throws IOException {
        hosts = new LocalHosts(directory, "127.79.0");
        first = hosts.init("host1", 1);
        second = join(2, Role.MANAGER);
    }

    @AfterEach
    void tearDown() throws IOException {
        hosts.close();
    }

    private Membership join(int place, Role role) throws IOException {
        return join(place, first.requireManager().token(role));
    }

    private Membership join(int place, JoinToken token) throws IOException {
        return hosts.join("host" + place, place, token, first);
    }

    private Membership resume(int place) throws IOException {
        return hosts.resume("host" + place, place);
    }

    private static <T> T ask(Membership manager, Function<ClusterState, T> question) {
        try {
            return manager.requireManager().read(question);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isReplaced(Membership manager, String before) {
        return ask(manager, state -> state.roots().size() == 1 && !state.roots().contains(before));
    }

    private static List<String> waiting(Membership manager) {
        return ask(manager, ClusterState::uncertified);
    }

    @Test
    void allNodesFollowIncludingOneThatWasOffline() throws IOException {
        Membership worker = join(3, Role.WORKER);
        Membership off = join(4, Role.WORKER);
        off.close();
        String before = ask(first, ClusterState::roots).getFirst();
        JoinToken old = first.requireManager().token(Role.WORKER);

        second.requireManager().rotateRootCa();
        await(() -> waiting(first).toString(), () -> waiting(first).equals(List.of(off.node())));
        assertThatThrownBy(() -> first.requireManager().rotateRootCa())
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("rotation is already in progress");
        assertThatThrownBy(() -> join(5, old)).hasMessageContaining("a valid join token is necessary");
        join(5, Role.WORKER);

        resume(4);
        await(() -> waiting(first).toString(), () -> isReplaced(first, before) && isReplaced(second, before));
        assertThatThrownBy(() -> join(6, old)).isInstanceOf(IOException.class);
        join(6, Role.MANAGER);
        assertThat(worker.change(new Command.SetLevel(worker.node(), ClusterState.NEWEST_LEVEL)))
                .isEqualTo(Outcome.DONE);

        first.close(); // restart all nodes from their stored state
        second.close();
        first = resume(1);
        second = resume(2);
        assertThat(second.change(new Command.CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void aPermanentlyLostNodeDoesNotBlockTheRotation() throws IOException {
        Membership gone = join(3, Role.WORKER);
        gone.close();
        String before = ask(first, ClusterState::roots).getFirst();
        first.requireManager().rotateRootCa();
        await(() -> waiting(first).toString(), () -> waiting(first).equals(List.of(gone.node())));
        assertThat(first.change(new Command.RemoveNode(gone.node(), true))).isEqualTo(Outcome.DONE);
        assertThat(isReplaced(first, before)).isTrue();

        byte[] backup = first.requireManager().backup().toBytes();
        first.leave(true);
        second.leave(true);
        Membership other = hosts.put(Memberships.restore(hosts.setup("host7", 7), hosts.at(7), Backup.read(backup)));
        first = other;
        join(8, Role.WORKER);
    }

    @Test
    void secretsSurviveTheRotationAndAreReadableOnlyByTheirTasks() throws IOException {
        Membership worker = join(3, Role.WORKER);
        byte[] content = "42 ducks".getBytes(StandardCharsets.UTF_8);
        String run = new EncodedTaskSpec(List.of("key"), "run").text();
        for (Command command : List.of(
                new Command.CreateSecret(
                        new SecretEntry("k", "key", second.requireManager().encryptSecret("key", content), 0)),
                new Command.CreateNetwork(NetworkEntry.of("a", "backend")),
                new Command.CreateService(ServiceEntry.of("s", "a", "web")),
                new Command.PlanTasks(0, List.of(TaskEntry.of("t", "s", 1, worker.node(), run)), List.of()))) {
            assertThat(first.change(command)).isEqualTo(Outcome.DONE);
        }
        await(() -> ask(first, state -> state.tasks().size() == 1));
        String before = ask(first, ClusterState::roots).getFirst();
        first.requireManager().rotateRootCa();
        await(() -> waiting(first).toString(), () -> isReplaced(first, before) && isReplaced(second, before));
        assertThat(worker.secret("key")).isEqualTo(content);
        assertThatThrownBy(() -> join(4, Role.WORKER).secret("key"))
                .hasMessageContaining("no task on this node uses secret key");

        byte[] backup = first.requireManager().backup().toBytes();
        assertThat(new String(backup, StandardCharsets.ISO_8859_1))
                .doesNotContain("42 ducks", Base64.getEncoder().withoutPadding().encodeToString(content));
        first.close();
        second.close();
        Membership restored = hosts.put(Memberships.restore(hosts.setup("host7", 7), hosts.at(7), Backup.read(backup)));
        assertThat(restored.change(
                        new Command.PlanTasks(1, List.of(TaskEntry.of("u", "s", 2, restored.node(), run)), List.of())))
                .isEqualTo(Outcome.DONE);
        assertThat(restored.secret("key")).isEqualTo(content);
    }
}
