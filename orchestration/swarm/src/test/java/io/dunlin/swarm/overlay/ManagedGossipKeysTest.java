package io.dunlin.swarm.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ManagedGossipKeysTest {
    private final CountDownLatch minute = new CountDownLatch(1);
    private final Host host = new Host(Clock.systemUTC(), System::nanoTime, _ -> minute.await(), new SecureRandom());

    private static List<byte[]> keys(int... values) {
        return Arrays.stream(values)
                .mapToObj(value -> Arrays.copyOf(new byte[] {(byte) value, 1}, 32))
                .toList();
    }

    private static List<Integer> accepted(ManagedGossipKeys keys) {
        return keys.ring().keys().stream()
                .map(key -> (int) Objects.requireNonNull(key.getEncoded())[0])
                .toList();
    }

    @Test
    void thePreviousKeyIsRetiredAlthoughTheManagersKeepSendingIt() {
        try (var keys = new ManagedGossipKeys(0, keys(0), host)) {
            keys.update(1, keys(1, 0));
            assertThat(accepted(keys)).containsExactly(1, 0);

            minute.countDown();
            await(() -> keys.ring().keys().size() == 1);
            keys.update(1, keys(1, 0, 11, 10));

            assertThat(accepted(keys)).as("during a root CA rotation").containsExactly(1, 11);
        }
    }

    @Test
    void aBurstOfRemovalsDoesNotCutOffANodeThatLagsBehind() {
        try (var keys = new ManagedGossipKeys(0, keys(0), host)) {
            for (int generation = 1; generation <= 20; generation++) {
                keys.update(generation, keys(generation, generation - 1));
            }
            assertThat(accepted(keys)).startsWith(20).containsExactlyInAnyOrder(20, 0, 1, 2);

            minute.countDown();
            await(() -> keys.ring().keys().size() == 1);
            assertThat(accepted(keys)).containsExactly(20);
        }
    }

    @Test
    void aRestartDoesNotReviveThePreviousKey() {
        try (var keys = new ManagedGossipKeys(1, keys(1, 0), host)) {
            assertThat(accepted(keys)).containsExactly(1);
        }
    }

    @Test
    void beforeTheFirstRemovalTheSecondKeyIsThatOfTheNextRoot() {
        try (var keys = new ManagedGossipKeys(0, keys(0, 10), host)) {
            assertThat(accepted(keys)).containsExactly(0, 10);
        }
    }
}
