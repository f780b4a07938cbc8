package io.dunlin.node.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests {@link MeshWarmUp} on loopback. */
class MeshWarmUpTest {
    private final ErrorLog errors = new ErrorLog("warm");

    private MeshWarmUp open() throws IOException {
        return new MeshWarmUp(System::nanoTime, new Random(1), errors);
    }

    @Test
    void runsToCompletion() throws IOException {
        var looks = new AtomicInteger();
        try (var warmUp = open()) {
            assertThat(warmUp.run(() -> looks.incrementAndGet() < 0)).isTrue();
        }
        assertThat(looks).hasValueGreaterThan(30);
        assertThat(errors.snapshot()).isEmpty();
    }

    @Test
    void stopsOnRequest() throws IOException {
        try (var warmUp = open()) {
            assertThat(warmUp.run(() -> true)).isFalse();
        }
    }
}
