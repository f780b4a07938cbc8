package io.dunlin.node.edge.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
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

    @Test
    void floodsOfDatagramsLeaveRoomForAnotherSender() throws IOException {
        var sockets = new HostSockets(() -> 0, new ErrorLog("test"));
        try {
            long queued = 0;
            for (int sender = 0; sender < 3; sender++) {
                var share = new AtomicInteger();
                while (sockets.execute(share, 1000, () -> {})) {
                    queued += 1000;
                }
            }

            assertThat(queued).isBetween(3L << 20, 4L << 20);
            assertThat(sockets.execute(new AtomicInteger(), 1000, () -> {})).isTrue();
        } finally {
            sockets.closeAll();
        }
    }
}
