package io.dunlin.vxlan.grouping;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PacketGroupsTest {
    private final PacketGroups groups = new PacketGroups();

    private List<Integer> order(long... keys) {
        for (int packet = 0; packet < keys.length; packet++) {
            groups.add(keys[packet], packet);
        }
        assertThat(groups.isFull()).isEqualTo(keys.length == PacketGroups.CAPACITY);
        return IntStream.range(0, groups.drain()).mapToObj(groups::packet).toList();
    }

    @Test
    void groupsFollowTheirFirstPackets() {
        assertThat(order(7, 5, 7, 9, 5, 7)).containsExactly(0, 2, 5, 1, 4, 3);
        assertThat(order(5, 7, 5)).as("the next batch").containsExactly(0, 2, 1);
        assertThat(order()).isEmpty();
    }

    @Test
    void everyPacketStaysOnceAndInTheOrderOfItsKeyEvenIfKeysCollide() {
        var random = new Random(1);
        for (int round = 0; round < 50; round++) {
            long[] choices = random.longs(200).toArray();
            long[] keys = random.ints(PacketGroups.CAPACITY, 0, choices.length)
                    .mapToLong(i -> choices[i])
                    .toArray();

            List<Integer> order = order(keys);

            assertThat(order).hasSize(keys.length).doesNotHaveDuplicates();
            for (long key : choices) {
                assertThat(order.stream().filter(packet -> keys[packet] == key).toList())
                        .isSorted();
            }
        }
    }
}
