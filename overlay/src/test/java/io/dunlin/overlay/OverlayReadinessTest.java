package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Loop;
import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.state.records.BackendAdmission;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests programs that say when they are ready. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class OverlayReadinessTest {
    private static Overlay.Builder program(String name, int host) {
        return Overlay.named(name)
                .address("127.0.120." + (100 + host))
                .key("0123456789abcdef".getBytes(StandardCharsets.US_ASCII))
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
    }

    private static void awaitBackend(Overlay observer, Backend.State state, Readiness readiness) {
        var services = observer.network().services();
        await(() -> services.status("web").stream()
                .flatMap(status -> status.backends().stream())
                .anyMatch(each -> each.state() == state
                        && services.readiness("web").apply(each).equals(readiness)));
    }

    /** Takes the only backend of the service {@code web} from starting to ready, to unready, and back. */
    static void assertCallsFollowReadiness(Overlay web, Overlay app, AtomicBoolean isReady) throws IOException {
        try (ServerSocket listener = web.serverSocketFactory().createServerSocket(80)) {
            awaitBackend(app, Backend.State.UNHEALTHY, Readiness.STARTING);
            assertThat(web.health().isReady()).isFalse();
            assertThat(web.health().problems())
                    .anyMatch(problem -> problem.subject().equals("application"));
            isReady.set(true);
            awaitBackend(app, Backend.State.HEALTHY, Readiness.READY);
            try (Socket client = app.socketFactory().createSocket("web", 80);
                    Socket accepted = listener.accept()) {
                assertThat(web.health().isReady()).isTrue();
                isReady.set(false);
                awaitBackend(app, Backend.State.DRAINING, Readiness.READY);
                assertThat(web.health().whyNotReady()).contains("the application reports that it is not ready");
                assertThatThrownBy(() -> app.socketFactory().createSocket("web", 80))
                        .isInstanceOf(ConnectException.class);
                client.getOutputStream().write(42);
                assertThat(accepted.getInputStream().read()).isEqualTo(42);
            }
            isReady.set(true);
            awaitBackend(app, Backend.State.HEALTHY, Readiness.READY);
            app.socketFactory().createSocket("web", 80).close();
        }
    }

    @Test
    void readinessAndItsListenerStillFollowAfterEachLoopHasRunOutOfMemory() throws IOException {
        var isReady = new AtomicBoolean();
        var reported = new AtomicBoolean();
        try (Overlay web = program("failing", 61).readyWhen(isReady::get).start();
                var _ = web.watchHealth(health -> reported.set(health.isReady()))) {
            for (Loop loop : web.node().supervisor().loops()) {
                if (!loop.name().matches("dunlin-failing(-\\d+)?")) { // A worker's step ends only with the worker.
                    loop.inject(new OutOfMemoryError("injected"));
                }
            }
            isReady.set(true);
            await(reported::get);
            await(() -> web.node()
                    .stats()
                    .errors()
                    .containsKey("thread dunlin-health-watch-failing: java.lang.OutOfMemoryError: injected"));
        }
    }

    @Test
    @Tag("slow")
    void anUnreadyBackendKeepsItsConnectionsAndGetsNoNewOnes() throws IOException {
        var isReady = new AtomicBoolean();
        try (Overlay web = program("web1", 1)
                        .service("web")
                        .readyWhen(isReady::get)
                        .start();
                Overlay app = program("app", 2).join(web.joinAddress()).start()) {
            assertCallsFollowReadiness(web, app, isReady);
        }
    }

    @Test
    void theApplicationAndTheOperatorCannotUndoEachOther() throws IOException {
        var isReady = new AtomicBoolean(true);
        try (Overlay web =
                program("web1", 1).service("web").readyWhen(isReady::get).start()) {
            await(() -> web.health().isReady());
            isReady.set(false);
            awaitBackend(web, Backend.State.DRAINING, Readiness.READY);
            web.network().services().resume("web1");
            awaitBackend(web, Backend.State.DRAINING, Readiness.READY);
            web.network().services().drain("web1", Duration.ofHours(1));
            isReady.set(true);
            await(() -> web.health().whyNotReady().orElse("").startsWith("not a healthy backend"));
        }
    }

    @Test
    @Tag("slow")
    void aCallbackThatThrowsOrBlocksHarmsNothingElse() throws IOException {
        var callback = new AtomicReference<BooleanSupplier>(() -> {
            throw new AssertionError("expected by the test");
        });
        var blocked = new CompletableFuture<Boolean>();
        try (Overlay web = program("web1", 1)
                .readyWhen(() -> Objects.requireNonNull(callback.get()).getAsBoolean())
                .start()) {
            await(() -> web.health().toString().matches("not ready .* threw java.lang.AssertionError.*"));
            callback.set(() -> true);
            await(() -> web.health().isReady());
            assertThat(web.health().problems())
                    .noneMatch(problem -> problem.subject().equals("application"));
            callback.set(blocked::join);
            await(() -> blocked.getNumberOfDependents() > 0);
            assertThat(web.health().isReady()).isTrue();
        } finally {
            blocked.complete(true);
        }
    }

    @Test
    @Tag("slow")
    void peersCallALastResortUntilAnOperatorDrainsIt() throws IOException {
        try (Overlay web = program("web1", 1).service("web").start();
                ServerSocket _ = web.serverSocketFactory().createServerSocket(80);
                Overlay app = program("app", 2).join(web.joinAddress()).start()) {
            web.network().services().setAdmission("web1", BackendAdmission.LAST_RESORT);
            awaitBackend(app, Backend.State.DRAINING, Readiness.READY.asLastResort());
            app.socketFactory().createSocket("web", 80).close();
            web.network().services().drain("web1", Duration.ofHours(1));
            awaitBackend(app, Backend.State.DRAINING, Readiness.READY);
            assertThatThrownBy(() -> app.socketFactory().createSocket("web", 80))
                    .isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void aDrainedProgramWithoutAServiceIsNotReady() throws IOException {
        try (Overlay app = program("app", 1).start()) {
            assertThat(app.health().isReady()).isTrue();
            app.drain();
            assertThat(app.health().whyNotReady()).contains("draining");
        }
    }
}
