package io.dunlin.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.internal.GroCoalescer;
import io.dunlin.vxlan.internal.HeaderRun;
import io.dunlin.vxlan.internal.PeerOffloads;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A batch of received packets, and the oracle for the output of {@link GroCoalescer}. Segmenting the coalesced packets
 * again with {@link SlowSegmenter} must reproduce exactly the received packets, in order within each flow.
 */
public final class Deliveries implements AutoCloseable {
    /** The length of the VXLAN and Ethernet headers before each packet. */
    private static final int STRIPPED = 22;

    /** The length of the header that a TUN device prepends to a packet. */
    private static final int DEVICE_HEADER = 10;

    public final PacketBatch batch;
    public final GroCoalescer coalescer;
    private final HeaderRun run = new HeaderRun();

    /** The bytes of each packet after {@link IpCheck}, or an empty array if it was dropped. */
    private final List<byte[]> given = new ArrayList<>();

    private final List<Integer> vnis = new ArrayList<>();

    public Deliveries(int slots, int slotBytes) {
        batch = new PacketBatch(slots, slotBytes, slots + 512);
        coalescer = new GroCoalescer(batch.capacity(), PacketBatch.MAX_SEGMENTS);
        coalescer.begin();
    }

    /** Receives packets into one slot. All have the same length, except that the last may be shorter. */
    public void receive(List<byte[]> packets) {
        int at = batch.nextStart();
        int from = at;
        for (byte[] packet : packets) {
            batch.memory().segment().asSlice(at, STRIPPED).fill((byte) 0);
            batch.memory().put(at + STRIPPED, packet);
            at += STRIPPED + packet.length;
        }
        int before = batch.count();
        batch.append(at - from, STRIPPED + packets.getFirst().length);
        assertThat(batch.count()).isEqualTo(before + packets.size());
    }

    /** Runs the next packet through the stages. */
    public void add(int vni) {
        add(vni, 0);
    }

    /**
     * Runs the next packet through the stages with a limited set of flow hashes, so that different flows collide.
     *
     * @param hashes the number of distinct hashes, or 0 to keep those of {@link IpCheck}
     */
    public void add(int vni, int hashes) {
        int i = given.size();
        VxlanHeader.write(batch.memory(), batch.start(i), vni);
        vnis.add(vni);
        if (run.goesOn(batch, i)) {
            given.add(bytes(i));
            coalescer.addRepeating(batch, i, vni);
            return;
        }
        batch.strip(i, STRIPPED);
        IpCheck.check(batch, i);
        given.add(batch.isDropped(i) ? new byte[0] : bytes(i));
        if (!batch.isDropped(i)) {
            if (hashes > 0) {
                batch.setFlow(i, Math.floorMod(SlowPacket.flow(given.get(i)).hashCode(), hashes));
            }
            run.begin(batch, i);
            coalescer.add(batch, i, vni);
        }
    }

    byte[] bytes(int i) {
        return batch.memory().toArray(batch.start(i), batch.length(i));
    }

    /** Finishes coalescing, verifies the result, and returns the packet indexes of each delivery. */
    public List<List<Integer>> deliver() {
        coalescer.finish(batch);
        assertThat(given).hasSize(batch.count());
        writeDeviceHeaders();
        var deliveries = new ArrayList<List<Integer>>();
        var lastOfFlow = new HashMap<String, Integer>();
        int joined = 0;
        int packets = 0;
        for (int i = 0; i < batch.count(); i++) {
            if (batch.isDropped(i)) {
                assertThat(batch.isPart(i)).isFalse();
                assertThat(batch.next(i)).isEqualTo(PacketBatch.NO_PACKET);
                packets++;
            } else if (!batch.isPart(i)) {
                List<Integer> parts = parts(i);
                if (parts.size() == 1) {
                    assertUntouched(i);
                } else {
                    assertIsWhatArrived(parts);
                    joined += parts.size();
                }
                parts.forEach(part -> assertKeepsOrder(lastOfFlow, part));
                packets += parts.size();
                deliveries.add(parts);
            }
        }
        assertThat(packets).as("each packet once").isEqualTo(batch.count());
        assertThat(coalescer.joinedSegments()).isEqualTo(joined);
        return deliveries;
    }

    /** Writes the device headers as a device would, which must not overwrite any packet. */
    private void writeDeviceHeaders() {
        for (int i = 0; i < batch.count(); i++) {
            if (!batch.isPart(i)) {
                batch.memory()
                        .segment()
                        .asSlice(batch.prepend(i, DEVICE_HEADER), DEVICE_HEADER)
                        .fill((byte) 0x5a);
                batch.strip(i, DEVICE_HEADER);
            }
        }
    }

    private List<Integer> parts(int first) {
        var parts = new ArrayList<Integer>();
        for (int part = first; part != PacketBatch.NO_PACKET; part = batch.next(part)) {
            assertThat(batch.isPart(part)).isEqualTo(part != first);
            assertThat(batch.isDropped(part)).isFalse();
            parts.add(part);
        }
        assertThat(parts).isSorted().doesNotHaveDuplicates();
        return parts;
    }

    private void assertUntouched(int i) {
        assertThat(batch.isSuperPacket(i)).isFalse();
        assertThat(batch.isChecksumPartial(i) && !SlowPacket.isPartial(given.get(i)))
                .isFalse();
        assertThat(bytes(i)).as("packet %d", i).isEqualTo(given.get(i));
    }

    private void assertIsWhatArrived(List<Integer> parts) {
        int first = parts.getFirst();
        byte[] whole = whole(parts);
        assertThat(batch.totalLength(first)).isEqualTo(whole.length).isLessThanOrEqualTo(65_535);
        assertThat(parts.size()).isLessThanOrEqualTo(PacketBatch.MAX_SEGMENTS);
        assertThat(batch.isChecksumPartial(first)).isTrue();
        int start = batch.start(first);
        assertThat(batch.checksumFrom(first)).isEqualTo(start + SlowPacket.transport(whole));
        assertThat(batch.checksumAt(first)).isEqualTo(start + SlowPacket.checksum(whole));
        byte[] right = whole.clone();
        SlowPacket.fixLengths(right);
        SlowPacket.makePartial(right);
        assertThat(whole).isEqualTo(right);
        List<byte[]> segments = SlowSegmenter.cut(whole, batch.segmentSize(first), true);
        assertThat(segments).hasSameSizeAs(parts);
        for (int k = 0; k < parts.size(); k++) {
            int part = parts.get(k);
            assertThat(vnis.get(part)).isEqualTo(vnis.get(first));
            byte[] arrived = finished(given.get(part));
            assertThat(SlowPacket.isChecksumRight(arrived)).isTrue();
            assertThat(normalized(segments.get(k)))
                    .as("part %d of %s", k, parts)
                    .isEqualTo(normalized(arrived));
        }
    }

    /** Returns the packet with its checksum completed, if a Linux peer left it partial; see {@link PeerOffloads}. */
    private static byte[] finished(byte[] packet) {
        byte[] finished = packet.clone();
        if (SlowPacket.isPartial(packet)) {
            SlowPacket.complete(finished);
        }
        return finished;
    }

    /** Returns the concatenated parts of a coalesced packet, as a device gathers them. */
    public byte[] whole(List<Integer> parts) {
        return Frames.concat(parts.stream().map(this::bytes).toArray(byte[][]::new));
    }

    /**
     * Normalizes the insignificant fields of a packet: the identification of an atomic datagram, and the two forms of a
     * zero TCP checksum.
     */
    private static byte[] normalized(byte[] packet) {
        byte[] clean = packet.clone();
        if (SlowPacket.isAtomicIpv4(clean)) {
            SlowPacket.put16(clean, 4, 0);
        }
        SlowPacket.fixIpv4Checksum(clean);
        int checksum = SlowPacket.checksum(clean);
        if (SlowPacket.protocol(clean) == SlowPacket.TCP && SlowPacket.u16(clean, checksum) == 0xffff) {
            SlowPacket.put16(clean, checksum, 0);
        }
        return clean;
    }

    private void assertKeepsOrder(Map<String, Integer> lastOfFlow, int part) {
        String flow = vnis.get(part) + " " + SlowPacket.flow(given.get(part));
        Integer last = lastOfFlow.put(flow, part);
        assertThat(last == null || last < part)
                .as("%s before %d in %s", last, part, flow)
                .isTrue();
    }

    @Override
    public void close() {
        batch.close();
    }
}
