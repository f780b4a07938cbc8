package io.dunlin.tcp.sockets.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallerRunsTest {
    private static final class Processing implements Signal, CallerRuns {
        @Override
        public void raise() {}

        @Override
        public boolean isProcessing() {
            return true;
        }
    }

    /** The worker needs the duty that this thread holds to deliver the remaining data. */
    @Test
    void theExitOfTheJvmDoesNotHaltAThreadInTheMiddleOfADuty() {
        try (var device = new MemoryDevice("app", 1450);
                var host = new SocketStack(
                        "app", device, List.of(IpAddress.parse("10.0.0.2")), _ -> List.of(), () -> 0, new Random(1))) {
            device.signalTo(new Processing());
            Thread caller = Thread.currentThread();
            host.haltThreadsExcept(thread -> !thread.equals(caller));

            int connections = host.withTcp(tcp -> tcp.connections().size());
            assertThat(connections).isZero();
        }
    }
}
