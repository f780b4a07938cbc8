package io.dunlin.common.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FairSlotsTest {
    private final FairSlots slots = new FairSlots(4, 4, 10);

    private long[] keysOf(int vni, long now) {
        return LongStream.range(0, 100)
                .filter(key -> slots.find(vni, key, now) != FairSlots.NONE)
                .toArray();
    }

    private void put(int vni, long now, long... keys) {
        LongStream.of(keys).forEach(key -> slots.put(vni, key, now));
    }

    @Test
    void oneNetworkFillsTheTableAndLosesItsLeastRecentEntry() {
        put(1, 0, 1, 2, 3, 4, 1, 5);
        assertThat(keysOf(1, 0)).containsExactly(1, 3, 4, 5);
    }

    @Test
    void twoBusyNetworksEndWithEqualShares() {
        put(1, 0, 1, 2, 3, 4);
        put(2, 0, 1, 2, 3, 4, 5, 6);
        assertThat(keysOf(1, 0)).containsExactly(3, 4);
        assertThat(keysOf(2, 0)).containsExactly(5, 6);
    }

    @Test
    void expiredAndFreedSlotsAreTakenFirst() {
        put(1, 0, 1);
        put(2, 9, 1, 2);
        slots.free(slots.add(3, 9));
        assertThat(keysOf(1, 9)).containsExactly(1);

        put(2, 10, 3, 4);
        assertThat(keysOf(1, 10)).isEmpty();
        assertThat(keysOf(2, 10)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void theLargestNetworksIncludeThoseWithinTheTolerance() {
        int[] vnis = {9, 1, 2, 1, 3, 1, 2};
        assertThat(FairSlots.ofLargestNetworks(vnis, 1, 6, FairSlots.NONE, 0)).isEqualTo(0b010101);
        assertThat(FairSlots.ofLargestNetworks(vnis, 1, 6, FairSlots.NONE, 1)).isEqualTo(0b110111);
        assertThat(FairSlots.ofLargestNetworks(new int[64], 0, 64, 0, 0)).isEqualTo(-1);
        assertThat(FairSlots.ofLargestNetworks(vnis, 0, 0, 1, 0)).isZero();
    }
}
