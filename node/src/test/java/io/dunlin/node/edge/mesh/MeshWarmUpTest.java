package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.packet.workers.WorkerLoop;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link MeshWarmUp} on loopback. */
class MeshWarmUpTest {
    private final ErrorLog errors = new ErrorLog("warm");

    private MeshWarmUp open(boolean linux) throws IOException {
        EventLoop loop = linux
                ? WorkerLoop.standalone("warm", System::nanoTime, errors)
                : HostSockets.start("warm", HostSockets.NamespaceRunner.CURRENT, System::nanoTime, errors);
        return new MeshWarmUp(loop, System::nanoTime, new Random(1));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runsToCompletion(boolean linux) throws IOException {
        var looks = new AtomicInteger();
        try (var warmUp = open(linux)) {
            assertThat(warmUp.run(() -> looks.incrementAndGet() < 0)).isTrue();
        }
        assertThat(looks).hasValueGreaterThan(30);
        assertThat(errors.snapshot()).isEmpty();
    }

    @Test
    void stopsOnRequest() throws IOException {
        try (var warmUp = open(false)) {
            assertThat(warmUp.run(() -> true)).isFalse();
        }
    }
}
