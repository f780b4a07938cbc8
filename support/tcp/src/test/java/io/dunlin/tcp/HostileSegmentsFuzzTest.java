package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Fuzzes a peer that knows the connection's sequence numbers and sends arbitrary segments. Nothing may fail, and the
 * number of replies is bounded.
 */
class HostileSegmentsFuzzTest {
    private static final IpAddress HOST = IpAddress.parse("10.0.0.1");
    private static final IpAddress PEER = IpAddress.parse("10.0.0.2");
    private static final int PORT = 80;
    private static final int LISTENERS_BACKLOG = 4;
    private static final int PEER_PORTS = 8;
    private static final int STEP = 10;
    private static final int MOST_OPTIONS = 40;

    /** The maximum number of replies to one segment: the window that it opens, filled with the smallest segments. */
    private static final int MOST_ANSWERS = 2 + (1 << 16) / 40;

    @FuzzTest
    void survivesAnySegments(byte[] data) {
        new Attack(data).run();
    }

    @Test
    void survivesThousandsOfRandomOnes() {
        var random = new Random(23);
        for (int i = 0; i < 5000; i++) {
            byte[] data = new byte[random.nextInt(600)];
            random.nextBytes(data);
            new Attack(data).run();
        }
    }

    @Test
    void passesOverWhatIsNoPacket() {
        var random = new Random(24);
        var tcp = new TcpStack(List.of(HOST), 1500, new Random(1), (_, _) -> {
            throw new AssertionError("it answered");
        });
        for (int i = 0; i < 20_000; i++) {
            byte[] data = new byte[random.nextInt(100)];
            random.nextBytes(data);
            if (data.length > 0) {
                data[0] = (byte) (random.nextBoolean() ? 0x45 : 0x60);
            }
            tcp.take(Memory.of(data), data.length, i);
        }
        assertThat(tcp.due()).isEqualTo(Long.MAX_VALUE);
    }

    /**
     * Interprets bytes as steps, each with flags, a port, sequence number offsets, a window, a length, options and a
     * delay.
     */
    private static final class Attack {
        private final byte[] data;
        private final TcpStack tcp;
        private final TcpListener listener;
        private final TcpConnection dialled;
        private int at;
        private int answers;
        private boolean isResetAnswered;
        private long now;

        /** The sequence numbers of the host's last segment to each port. */
        private final int[] next = new int[1 + PEER_PORTS];

        private final int[] awaited = new int[1 + PEER_PORTS];

        Attack(byte[] data) {
            this.data = data;
            this.tcp = new TcpStack(List.of(HOST), 1500, new Random(1), this::hear);
            this.listener = Objects.requireNonNull(tcp.listen(null, PORT, LISTENERS_BACKLOG, () -> {}));
            this.dialled = Objects.requireNonNull(tcp.connect(PEER, 1, PORT, () -> {}));
        }

        private void hear(Memory packet, int bytes) {
            var segment = new Segment();
            assertThat(segment.read(packet, 20, bytes - 20)).isTrue();
            int port = packet.u16(20 + TcpHeader.DESTINATION_PORT);
            next[port] = segment.sequence + segment.length();
            awaited[port] = segment.acknowledgment;
            answers++;
            isResetAnswered |= segment.has(TcpHeader.FLAG_RST);
        }

        void run() {
            while (at + STEP <= data.length) {
                answers = 0;
                isResetAnswered = false;
                int flags = data[at];
                send(flags);
                assertThat(answers).isLessThanOrEqualTo(MOST_ANSWERS);
                assertThat(isResetAnswered && (flags & TcpHeader.FLAG_RST) != 0)
                        .as("a reset answers a reset")
                        .isFalse();
                use();
            }
            settle();
        }

        private void send(int flags) {
            int port = 1 + (data[at + 1] & PEER_PORTS - 1);
            int sequence = awaited[port] + beside(data[at + 2], data[at + 3]);
            int acknowledgment = next[port] + beside(data[at + 4], data[at + 5]);
            int window = (data[at + 6] & 0xff) << (data[at + 6] & 8);
            int bytes = data[at + 7] < 0 ? 0 : data[at + 7] << (data[at + 8] & 3);
            int options = Math.min(Math.min(data[at + 8] & 0x3c, MOST_OPTIONS), data.length - at - STEP);
            int step = data[at + 9] & 0xff;
            at += STEP;
            var ends = new FourTuple(PEER, port, HOST, PORT);
            SegmentWriter writer =
                    new SegmentWriter(new SingleOutlet((packet, length) -> tcp.take(packet, length, now))).begin(ends);
            for (int i = 0; i < options / 4 * 4; i++) {
                writer.u8(data[at++] & 0xff);
            }
            var payload = new SendBuffer(1 << 12);
            payload.write(new byte[bytes], 0, bytes);
            writer.send(ends, flags & 0x3f, sequence, acknowledgment, window, payload, 0, bytes);
            pass(step < 200 ? step : (step - 199) * 1000L);
        }

        private static int beside(byte scale, byte steps) {
            return scale < 0 ? 0 : steps << (scale & 0x1f) >> 4;
        }

        private void pass(long millis) {
            now += TimeUnit.MILLISECONDS.toNanos(millis);
            if (tcp.due() <= now) {
                tcp.tick(now);
                assertThat(tcp.due()).as("it does what is due").isGreaterThan(now);
            }
        }

        private void use() {
            TcpConnection accepted = listener.accept();
            if (accepted != null) {
                accepted.write(new byte[5000], 0, 5000);
            }
            byte[] read = new byte[100];
            assertThat(dialled.read(read, 0, read.length)).isBetween(-1, read.length);
        }

        /** Checks that all timers eventually stop, whatever was received. */
        private void settle() {
            tcp.closeAll();
            for (int i = 0; tcp.due() != Long.MAX_VALUE; i++) {
                assertThat(i).as("it comes to rest").isLessThan(1000);
                now = Math.max(now, tcp.due());
                tcp.tick(now);
            }
        }
    }
}
