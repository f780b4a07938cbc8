package io.dunlin.node.packet.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Compares a small ring, which wraps around often, with a queue that counts its bytes. */
class CaptureRingPropertyTest {
    private static final int CAPACITY = 4096;

    @Property(tries = 100)
    void aRingBehavesLikeABoundedQueue(@ForAll long seed, @ForAll @IntRange(min = 1, max = 2000) int snapLength) {
        var random = new Random(seed);
        var ring = new CaptureRing(MemorySegment.ofArray(new long[(CAPACITY + CaptureRing.MARGIN) / 8]), snapLength);
        var where = new CaptureInterface(3, "web");
        var batch = new PacketBatch(1, 1500);
        var target = Memory.of(new byte[1500]);
        var model = new ArrayDeque<byte[]>();
        long dropped = 0;
        for (int step = 0; step < 300; step++) {
            if (random.nextInt(5) < 3) {
                byte[] packet = new byte[random.nextInt(1501)];
                random.nextBytes(packet);
                batch.clear();
                batch.memory().put(batch.nextStart(), packet);
                ring.add(batch, batch.append(packet.length), where, true, step);
                model.add(Arrays.copyOf(packet, Math.min(packet.length, snapLength)));
                if (model.stream()
                                .mapToInt(each -> 48 + (each.length + 7) / 8 * 8)
                                .sum()
                        > CAPACITY) {
                    model.removeLast();
                    dropped++;
                }
            } else if (!model.isEmpty()) {
                CaptureRing.Entry entry = ring.take(target, 0);
                assertThat(target.toArray(0, entry.stored())).isEqualTo(model.remove());
            }
            assertThat(ring.isEmpty()).isEqualTo(model.isEmpty());
            assertThat(where.dropped()).isEqualTo(dropped);
        }
    }
}
