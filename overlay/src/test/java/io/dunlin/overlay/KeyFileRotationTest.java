package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PeerStatus;
import io.dunlin.overlay.settings.JoinRefusedException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the key files of running programs, one after the other and as Kubernetes does. */
@Tag("slow")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KeyFileRotationTest {
    private static final String OLD = "E".repeat(43) + "=";
    private static final String NEW = "Q".repeat(43) + "=";

    @TempDir
    private Path directory;

    private int hosts;

    private Path mount(String name, List<String> keys) throws IOException {
        Path contents = Files.write(Files.createTempFile(directory, name, ""), keys);
        Path link = Files.createSymbolicLink(directory.resolve("next"), contents);
        return Files.move(link, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private Overlay start(List<String> keys, String... seeds) throws IOException {
        String name = "pod" + ++hosts;
        return Overlay.named(name)
                .address("127.0.178." + hosts)
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()))
                .keyFile(mount(name, keys))
                .join(seeds)
                .start();
    }

    /** Changes a program's file, and makes calls until its ring has changed. */
    private void change(Overlay program, List<String> keys, Overlay peer) throws IOException {
        KeyRing ring = Objects.requireNonNull(
                Objects.requireNonNull(program.node().config().gossip()).keyRing());
        List<KeyRing.Key> before = ring.keys();
        mount(program.node().name(), keys);
        await(() -> {
            call(peer, program);
            return !ring.keys().equals(before);
        });
    }

    private static void call(Overlay client, Overlay server) {
        try (ServerSocket listener = server.serverSocketFactory().createServerSocket(0);
                Socket socket =
                        client.socketFactory().createSocket(server.node().name(), listener.getLocalPort());
                Socket accepted = listener.accept()) {
            socket.getOutputStream().write(42);
            assertThat(accepted.getInputStream().read()).isEqualTo(42);
        } catch (IOException e) {
            throw new AssertionError("a call has failed", e);
        }
    }

    @Test
    void programsCallAndStartDuringEachStepAndThenTheOldKeyIsRefused() throws IOException {
        try (Overlay early = start(List.of(OLD));
                Overlay late = start(List.of(OLD), early.joinAddress())) {
            for (List<String> step : List.of(List.of(OLD, NEW), List.of(NEW, OLD), List.of(NEW))) {
                change(early, step, late);
                try (Overlay newcomer = start(step, late.joinAddress())) {
                    call(newcomer, early);
                    call(late, newcomer);
                }
                change(late, step, early);
            }
            assertThatThrownBy(() -> start(List.of(OLD), early.joinAddress(), late.joinAddress())
                            .close())
                    .isInstanceOf(JoinRefusedException.class);
            call(early, late);
        }
    }

    @Test
    void aRunningMemberThatHasOnlyTheOldKeyLosesItsMembership() throws IOException {
        try (Overlay web = start(List.of(OLD, NEW));
                Overlay outdated = start(List.of(OLD), web.joinAddress())) {
            change(web, List.of(NEW, OLD), outdated);
            mount(web.node().name(), List.of(NEW));
            await(() -> web.node().peers().all().stream().allMatch(peer -> peer.state() == PeerStatus.State.FAILED));
        }
    }
}
