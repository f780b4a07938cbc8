package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.Problem;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Makes a user's mistakes. Each must work, or fail at once with its cause. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway") // These are the mistakes.
class OverlayMisuseTest {
    private final byte[] key = "0123456789abcdef".getBytes(UTF_8);
    private final Overlay.Builder builder = Overlay.named("web")
            .address("127.0.0.1")
            .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));

    @Test
    void theBuilderRefusesNull() {
        List<ThrowingCallable> mistakes = List.of(
                () -> Overlay.named(null),
                () -> builder.key(null),
                () -> builder.keyFile(null),
                () -> builder.token(null),
                () -> builder.tokenFile(null),
                () -> builder.network(null),
                () -> builder.cluster(null),
                () -> builder.service(null),
                () -> builder.join((String) null),
                () -> builder.allowFrom((String) null),
                () -> builder.gracePeriod(null),
                () -> builder.readyWhen(null),
                () -> builder.label("k", null),
                () -> builder.subnet(null),
                () -> builder.address(null),
                () -> builder.advertise(null),
                () -> builder.state(null),
                () -> builder.timeout(null),
                () -> builder.nodeOptions(null),
                () -> builder.nodeConfig(null));
        for (int i = 0; i < mistakes.size(); i++) {
            assertThatThrownBy(mistakes.get(i), "mistake %d", i).isInstanceOf(NullPointerException.class);
        }
    }

    @Test
    void anEmptyKeyOrTokenIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> builder.key(new byte[0]));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.token(""));
    }

    @Test
    @Tag("slow")
    void theBuilderKeepsItsKeyAndAClosedOverlayRefusesSockets() throws IOException {
        builder.key(key).service("api");
        Arrays.fill(key, (byte) 0);
        builder.start().close();
        Overlay web = builder.start();
        assertThat(web.network().spec().isEncrypted()).isTrue();
        assertThat(web.health().problems()).extracting(Problem::kind).doesNotContain(Problem.SECURITY);

        web.close();
        web.close();
        web.drain();

        assertThat(web.health().isLive()).isFalse();
        assertThatIOException().isThrownBy(() -> web.resolve("web")).withMessage("web: the overlay is closed");
        assertThatIOException().isThrownBy(() -> web.serverSocketFactory().createServerSocket(80));
        assertThatIOException().isThrownBy(() -> web.socketFactory().createSocket(web.address(), 80));
    }

    @Test
    @Tag("slow")
    void aHealthListenerMayCloseTheOverlayAndThrowAnError() throws Exception {
        var calls = new Semaphore(0);
        try (Overlay web = builder.key(key).start();
                var _ = web.watchHealth(_ -> {
                    assertThatCode(web::close).doesNotThrowAnyException();
                    calls.release();
                    throw new AssertionError("as asked for by a test");
                })) {
            calls.acquire(2); // The second call reports that the overlay is closed.
        }
    }

    @Test
    void aKeyThatWasWipedTooEarlyIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(builder.key(new byte[32])::start)
                .withMessageContaining("zero");
    }

    @Test
    @Tag("slow")
    void theGossipProfileOfNodeConfigTakesEffect() throws IOException {
        builder.key(key)
                .nodeConfig(config -> config.maxFlows(2048))
                .nodeConfig(config ->
                        config.gossip(GossipConfig.named(config.name()).profile(Profile.wan())));
        try (Overlay web = builder.start()) {
            assertThat(web.node().config().maxFlows()).isEqualTo(2048);
            assertThat(web.node().config().gossip().profile()).isEqualTo(Profile.wan());
        }
    }

    @Test
    @Tag("slow")
    void anInterruptedStartKeepsTheStatusAndLeavesNothingRunning() {
        Thread caller = Thread.currentThread();
        var never = new Semaphore(0);
        Overlay.Builder interrupted = Overlay.named("interrupted")
                .address("127.0.0.1")
                .key(key)
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()))
                .readyWhen(
                        () -> { // The node and its endpoint exist by now.
                            caller.interrupt();
                            try {
                                never.acquire();
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                            return true;
                        });

        assertThatThrownBy(interrupted::start).isInstanceOf(InterruptedIOException.class);

        assertThat(Thread.interrupted()).isTrue();
        awaitNoThreadOf("interrupted");
    }

    @Test
    @Tag("slow")
    void anInterruptedCloseCompletesAndKeepsTheStatus() throws IOException {
        Overlay web = builder.key(key).service("api").start();

        Thread.currentThread().interrupt();
        web.drain();
        web.close();

        assertThat(Thread.interrupted()).isTrue();
        awaitNoThreadOf("web");
    }

    @Test
    @Tag("slow")
    void aServiceWatcherMayCloseTheOverlay() throws Exception {
        try (Overlay web = builder.key(key).service("api").start();
                var _ = web.network()
                        .services()
                        .watch((_, _) -> assertThatCode(web::close).doesNotThrowAnyException())) {
            var _ = web.network().service(ServiceSpec.named("last"));

            awaitNoThreadOf("web");
            assertThat(web.health().isLive()).isFalse();
        }
    }

    private static void awaitNoThreadOf(String node) {
        Supplier<List<String>> threads = () -> Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("dunlin-") && name.contains("-" + node))
                .toList();
        await(() -> threads.get() + " are running", () -> threads.get().isEmpty());
    }
}
