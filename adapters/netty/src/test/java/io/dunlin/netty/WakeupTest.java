package io.dunlin.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.tcp.sockets.internal.CallerRuns;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.Signal;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WakeupTest {
    private static final class RecordingWorker implements Signal, CallerRuns {
        private final Set<Thread> woken = ConcurrentHashMap.newKeySet();

        @Override
        public void raise() {}

        @Override
        public void wake(Thread thread) {
            woken.add(thread);
            LockSupport.unpark(thread);
        }
    }

    @Test
    void theDataPathDecidesWhenASleepingLoopIsWoken() throws Exception {
        var device = new MemoryDevice("wakeups", 1450);
        var worker = new RecordingWorker();
        try (var sockets = new SocketStack("wakeups", device, List.of(), _ -> List.of(), () -> 0, new Random(1))) {
            device.signalTo(worker);
            var group = new MultiThreadIoEventLoopGroup(1, OverlayIoHandler.newFactory(sockets));
            try {
                Thread loop = group.submit(Thread::currentThread).get();
                while (!(LockSupport.getBlocker(loop) instanceof OverlayIoHandler)) {
                    Thread.onSpinWait();
                }

                group.submit(() -> {}).get();

                assertThat(worker.woken).containsExactly(loop);
            } finally {
                group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
            }
        }
    }
}
