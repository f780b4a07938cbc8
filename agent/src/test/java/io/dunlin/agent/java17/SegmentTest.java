package io.dunlin.agent.java17;

import static io.dunlin.agent.java17.Layout.JAVA_BYTE;
import static io.dunlin.agent.java17.Layout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class SegmentTest {
    private static final int ROUNDS = 1000;

    @Test
    void accessesAndCopiesAllocateNothing() {
        Segment direct = BufferArena.ofAuto().allocate(2048, 64);
        var array = new byte[2048];
        Segment heap = Segment.ofArray(array);
        Runnable packet = () -> {
            direct.set(JAVA_LONG, 8, heap.get(JAVA_LONG, 8));
            Segment.copy(direct, 0, heap, 10, 1500);
            Segment.copy(array, 0, direct, JAVA_BYTE, 0, 1500);
            Segment.copy(direct, JAVA_BYTE, 0, array, 0, 1500);
        };
        packet.run();

        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < ROUNDS; i++) {
            packet.run();
        }
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / ROUNDS).isZero();
    }
}
