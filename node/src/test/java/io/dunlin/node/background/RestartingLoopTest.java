package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RestartingLoopTest {

    private final AtomicInteger runs = new AtomicInteger();

    private static void run(Runnable loop) {
        RestartingLoop.of(loop).run();
    }

    @Test
    void aLoopRestartsAfterRunningOutOfMemory() {
        var failure = new OutOfMemoryError("as asked for by a test");
        run(() -> {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("a worker task failed", failure);
            } else if (runs.get() < 4) {
                throw failure;
            }
        });
        assertThat(runs).hasValue(4);
    }

    @Test
    void anInterruptedThreadDoesNotRestart() {
        run(() -> {
            runs.incrementAndGet();
            Thread.currentThread().interrupt();
            throw new OutOfMemoryError("as asked for by a test");
        });
        assertThat(Thread.interrupted()).isTrue();
        assertThat(runs).hasValue(1);
    }

    @Test
    void anotherExceptionEndsTheLoop() {
        assertThatThrownBy(() -> run(() -> {
                    throw new IllegalStateException("the node is closed");
                }))
                .hasMessage("the node is closed");
    }
}
