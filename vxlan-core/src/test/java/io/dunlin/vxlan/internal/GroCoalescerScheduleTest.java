package io.dunlin.vxlan.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.Deliveries;
import io.dunlin.vxlan.Traffic;
import io.dunlin.vxlan.Traffic.Arrival;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests {@link GroCoalescer} with random {@link Traffic}. {@link Deliveries} verifies that no packet is wrongly merged,
 * lost, added or reordered.
 */
class GroCoalescerScheduleTest {
    private static final int SLOTS = 256;
    private static final int SLOT_BYTES = 4096;
    private static final int STRIPPED = 22;

    @Tag("slow")
    @Property
    void neverCoalescesIncorrectly(@ForAll long seed) {
        var random = new Random(seed);
        run(Traffic.of(random), random);
    }

    /** This seed produces a packet whose valid checksum equals its partial checksum. */
    @Example
    void neverCoalescesIncorrectlyWhenAChecksumLooksPartial() {
        neverCoalescesIncorrectly(2772);
    }

    /** Guards against the property above passing vacuously. */
    @Example
    void theTrafficHasBothCoalescedAndSinglePackets() {
        int joined = 0;
        int alone = 0;
        for (int seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            for (List<Integer> delivery : run(Traffic.of(random), random)) {
                joined += delivery.size() > 1 ? delivery.size() : 0;
                alone += delivery.size() == 1 ? 1 : 0;
            }
        }
        assertThat(joined).isGreaterThan(1000);
        assertThat(alone).isGreaterThan(1000);
    }

    private static List<List<Integer>> run(List<Arrival> arrivals, Random random) {
        try (var deliveries = new Deliveries(SLOTS, SLOT_BYTES)) {
            boolean together = random.nextBoolean();
            for (int from = 0; from < arrivals.size(); ) {
                int to = together ? endOfReceive(arrivals, from) : from + 1;
                deliveries.receive(
                        arrivals.subList(from, to).stream().map(Arrival::packet).toList());
                from = to;
            }
            int hashes = random.nextInt(3);
            for (Arrival arrival : arrivals) {
                deliveries.add(arrival.vni(), hashes);
            }
            return deliveries.deliver();
        }
    }

    /**
     * Returns the end of one receive as UDP_GRO forms it: datagrams of equal length, of which the last may be shorter.
     */
    private static int endOfReceive(List<Arrival> arrivals, int from) {
        int length = arrivals.get(from).packet().length;
        int bytes = 0;
        int to = from;
        while (to < arrivals.size()
                && to - from < 128
                && arrivals.get(to).packet().length == length
                && bytes + STRIPPED + length <= SLOT_BYTES) {
            bytes += STRIPPED + length;
            to++;
        }
        boolean tail = to < arrivals.size()
                && to - from < 128
                && arrivals.get(to).packet().length < length
                && bytes + STRIPPED + length <= SLOT_BYTES;
        return tail ? to + 1 : to;
    }
}
