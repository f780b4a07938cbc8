package io.dunlin.overlay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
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
    void anEmptyKeyIsRefusedAndNothingStartsWithoutOne() {
        assertThatIllegalArgumentException().isThrownBy(() -> builder.key(new byte[0]));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.token(""));
        assertThatIllegalArgumentException().isThrownBy(builder::start).withMessageContaining("key");
    }

    @Test
    @Tag("slow")
    void theBuilderKeepsItsKeyAndAClosedOverlayRefusesSockets() throws IOException {
        builder.key(key).service("api");
        Arrays.fill(key, (byte) 0);
        builder.start().close();
        Overlay web = builder.start();
        assertThat(web.network().spec().isEncrypted()).isTrue();

        web.close();
        web.close();
        web.drain();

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
}
