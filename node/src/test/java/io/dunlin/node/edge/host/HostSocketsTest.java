package io.dunlin.node.edge.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.io.Signal;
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
    void aNetworkWithTwentyFloodsLeavesRoomForAnotherAndDoesNotDelayIt() throws IOException {
        var sockets = new HostSockets(() -> 0, new ErrorLog("test"));
        var flooded = new AtomicInteger();
        var ahead = new AtomicInteger(-1);
        try {
            TaskLane greedy = sockets.laneOf(SharedResources.alone("", BufferBudget.ofHeap()));
            long queued = 0;
            for (int sender = 0; sender < 20; sender++) {
                var ofSender = new AtomicInteger();
                while (greedy.execute(ofSender, 1000, flooded::incrementAndGet)) {
                    queued += 1000;
                }
            }
            assertThat(queued).isBetween(3L << 20, 7L << 19);

            assertThat(sockets.laneOf(SharedResources.alone("", BufferBudget.ofHeap()))
                            .execute(new AtomicInteger(), 65_000, () -> ahead.set(flooded.get())))
                    .isTrue();
        } finally {
            sockets.closeAll();
        }
        assertThat(ahead).hasValueBetween(0, 64);
    }

    @Test
    void aTurnWakesAWorkerOnceAndOtherThreadsWakeItAtOnce() throws IOException {
        try (var sockets =
                HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, new ErrorLog("test"))) {
            var raised = new AtomicInteger();
            Signal worker = sockets.batched(raised::incrementAndGet);

            int duringTurn = sockets.call(() -> {
                worker.raise();
                worker.raise();
                return raised.get();
            });

            assertThat(duringTurn).isZero();
            assertThat(sockets.call(raised::get)).isEqualTo(1);
            worker.raise();
            assertThat(raised).hasValue(2);
        }
    }

    @Test
    void aFloodLeavesRoomForAnotherSenderOfItsNetwork() throws IOException {
        var sockets = new HostSockets(() -> 0, new ErrorLog("test"));
        try {
            TaskLane lane = sockets.laneOf(SharedResources.alone("", BufferBudget.ofHeap()));
            var flood = new AtomicInteger();
            while (lane.execute(flood, 1000, () -> {})) {
                assertThat(flood).hasValueLessThan(4 << 20);
            }

            assertThat(lane.execute(new AtomicInteger(), 1000, () -> {})).isTrue();
        } finally {
            sockets.closeAll();
        }
    }
}
