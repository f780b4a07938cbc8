package io.dunlin.node.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link Upkeep} with services, which need no namespace. */
@Timeout(30)
class UpkeepTest {
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());

    private KeptService service(Attachment attachment) {
        return new KeptService("web", attachment, lines::add);
    }

    @Test
    void oneThingDoesNotHoldUpAnother() throws InterruptedException {
        var isOtherUp = new CountDownLatch(1);
        try (var upkeep = new Upkeep()) {
            var _ = upkeep.keep(
                    service(() -> {
                        await(isOtherUp);
                        return () -> {};
                    }),
                    "first");
            var _ = upkeep.keep(
                    service(() -> {
                        isOtherUp.countDown();
                        return () -> {};
                    }),
                    "second");
            upkeep.awaitSettled();
        }
        assertThat(isOtherUp.getCount()).isZero();
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Test
    void tellsAtOnceWhatCannotBeAndWaitsForNothingElse() {
        try (var upkeep = new Upkeep()) {
            var _ = upkeep.keep(
                    service(() -> {
                        throw new IOException("later, perhaps");
                    }),
                    "waiting");
            var _ = upkeep.keep(
                    service(() -> {
                        throw new IllegalArgumentException("never");
                    }),
                    "impossible");
            assertThatThrownBy(upkeep::awaitSettled)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("never");
        }
    }

    @Test
    void tellsWhatIsNotUpAndWhy() throws InterruptedException {
        var hasBegun = new CountDownLatch(1);
        try (var upkeep = new Upkeep()) {
            Upkeep.await(List.of(upkeep.keep(service(() -> () -> {}), "up").settled()));
            var _ = upkeep.keep(
                    service(() -> {
                        hasBegun.countDown();
                        await(new CountDownLatch(1)); // blocks until interrupted
                        return () -> {};
                    }),
                    "slow");
            hasBegun.await();
            assertThat(upkeep.waiting()).containsExactly(new Upkeep.Waiting("slow", "it is being created"));
        }
    }

    @Test
    void closingEndsAnAttemptThatWaits() {
        var hasBegun = new CountDownLatch(1);
        var upkeep = new Upkeep();
        var _ = upkeep.keep(
                service(() -> {
                    hasBegun.countDown();
                    await(new CountDownLatch(1)); // blocks until interrupted
                    return () -> {};
                }),
                "waiting");
        assertThatCode(hasBegun::await).doesNotThrowAnyException();
        upkeep.close();
        assertThat(lines).containsExactly("service web waits: java.lang.InterruptedException");
    }
}
