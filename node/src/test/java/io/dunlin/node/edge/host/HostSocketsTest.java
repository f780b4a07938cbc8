package io.dunlin.node.edge.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class HostSocketsTest {
    @Test
    void aTaskThatFailsDoesNotFailTheLoopThatTheOthersShare() throws IOException {
        var errors = new ErrorLog("test");
        try (var sockets = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, errors)) {
            sockets.execute(() -> {
                throw new OutOfMemoryError("simulated");
            });
            assertThat(sockets.call(() -> true)).isTrue();
            assertThat(errors.snapshot()).containsOnlyKeys("host sockets: java.lang.OutOfMemoryError: simulated");
        }
    }
}
