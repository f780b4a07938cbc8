package io.dunlin.node.network.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class DeviceTeardownTest {
    /** The JDK calls this whenever the test's thread creates a thread. */
    @SuppressWarnings("ThreadLocalUsage")
    private final InheritableThreadLocal<Boolean> threadLimit = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
            throw new OutOfMemoryError("unable to create native thread: simulated by the test");
        }
    };

    @Test
    void theCallerClosesTheDevicesIfNoThreadCanStart() {
        var closers = new CopyOnWriteArrayList<Thread>();
        Runnable close = () -> closers.add(Thread.currentThread());
        threadLimit.set(true);
        try {
            DeviceTeardown.run(List.of(close, close), 2);
        } finally {
            threadLimit.remove();
        }
        assertThat(closers).containsExactly(Thread.currentThread(), Thread.currentThread());
    }
}
