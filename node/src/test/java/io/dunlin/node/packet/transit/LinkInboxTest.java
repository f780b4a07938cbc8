package io.dunlin.node.packet.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinkInboxTest {
    private final Counters counters = new Counters();
    private final LinkInbox inbox = new LinkInbox(counters);
    private final PacketBatch batch = new PacketBatch(16, 65_535, 2048);

    private record Packet(
            long node,
            @SuppressWarnings("ArrayRecordComponent") byte[] bytes) {}

    private void offer(long node, byte[] packet) {
        inbox.offer(node, MemorySegment.ofArray(packet), 0, packet.length);
    }

    private int receive() {
        batch.clear();
        return inbox.receive(batch);
    }

    @Test
    void behavesLikeAQueueAcrossManyWrapArounds() {
        var random = new Random(1);
        var model = new ArrayDeque<Packet>();
        int[] lengths = {0, 1, 15, 16, 17, 100, 1472, 9000, 65_535};
        for (long bytes = 0; bytes < 8L * LinkInbox.CAPACITY; ) {
            for (int runs = random.nextInt(6); runs > 0; runs--) {
                long node = random.nextInt(2);
                int length = lengths[random.nextInt(lengths.length)];
                for (int count = random.nextInt(length > 1472 ? 4 : 200); count > 0; count--) {
                    var packet = new byte[length];
                    random.nextBytes(packet);
                    offer(node, packet);
                    model.add(new Packet(node, packet));
                    bytes += length;
                }
            }
            while (receive() > 0) {
                for (int i = 0; i < batch.count(); i++) {
                    Packet expected = model.remove();
                    assertThat(batch.peerLow(i)).isEqualTo(expected.node());
                    byte[] actual = batch.memory().toArray(batch.start(i), batch.length(i));
                    assertThat(Arrays.equals(actual, expected.bytes()) && !batch.isDropped(i))
                            .isTrue();
                }
            }
            assertThat(model).isEmpty();
            assertThat(inbox.isReady()).isFalse();
        }
    }

    @Test
    void aRunOfPacketsSharesOneReceiveBuffer() {
        for (int i = 0; i < 40; i++) {
            offer(1, new byte[1472]);
        }
        offer(1, new byte[100]);
        assertThat(receive()).isEqualTo(41);
        assertThat(batch.slotsUsed()).isOne();
    }

    @Test
    void aFullQueueDropsPacketsButKeepsRoomForControlFrames() {
        var packet = new byte[1008];
        packet[0] = 0x42;
        for (int i = 0; i < 4096; i++) {
            offer(1, packet);
        }
        packet[PathFrame.RELAY_HEADER] = 0x50;
        offer(1, packet);
        offer(1, new byte[] {0x50});
        int received = 0;
        while (inbox.isReady()) {
            received += receive();
        }
        assertThat(counters.get(DropReason.LINK_FULL)).isEqualTo(64);
        assertThat(received).isEqualTo(4096 - 64 + 2);
    }
}
