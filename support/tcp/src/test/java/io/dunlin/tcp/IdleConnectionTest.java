package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.tcp.Wire.Pair;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the heap used by an idle connection. */
@Tag("slow")
class IdleConnectionTest {
    private static final int CONNECTIONS = 5_000;
    private static final int MAX_BYTES = ConnectionMemory.OBJECT_OVERHEAD;
    private static final byte[] DATA = new byte[100_000];

    @Test
    void usesLittleHeap() {
        var wire = new Wire();
        sendData(wire, wire.connect());
        long before = usedHeap();

        Pair[] pairs = IntStream.range(0, CONNECTIONS)
                .mapToObj(_ -> {
                    Pair pair = wire.connect();
                    sendData(wire, pair);
                    wire.advanceTime(Duration.ofSeconds(2).toNanos());
                    return pair;
                })
                .toArray(Pair[]::new);

        long each = (usedHeap() - before) / (2 * CONNECTIONS);
        assertThat(each).isBetween(100L, (long) MAX_BYTES);
        assertThat(pairs).allMatch(pair -> pair.server().state() == TcpState.ESTABLISHED);
    }

    private static long usedHeap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            Runtime runtime = Runtime.getRuntime();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }

    /** Sends {@link #DATA} to the server. */
    private static void sendData(Wire wire, Pair pair) {
        int written = 0;
        int read = 0;
        while (read < DATA.length) {
            written += pair.client().write(DATA, written, DATA.length - written);
            wire.settle();
            read += Math.max(0, pair.server().read(DATA, 0, DATA.length));
        }
        wire.settle();
    }
}
