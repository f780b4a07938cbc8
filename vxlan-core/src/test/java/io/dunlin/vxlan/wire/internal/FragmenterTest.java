package io.dunlin.vxlan.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FragmenterTest {
    private static final int MTU = 1450;

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, 10.0.0.2, 1422, 1",
        "10.0.0.1, 10.0.0.2, 1423, 2",
        "10.0.0.1, 10.0.0.2, 4096, 3",
        "10.0.0.1, 10.0.0.2, 65000, 46",
        "fd00::1, fd00::2, 1402, 1",
        "fd00::1, fd00::2, 1403, 2",
        "fd00::1, fd00::2, 65000, 47"
    })
    void fragmentsAreValidAndReassembleToTheOriginal(String from, String to, int bytes, int count) {
        var data = new byte[bytes];
        new Random(7).nextBytes(data);
        IpPacket packet = IpPacket.udp(IpAddress.parse(from), 53, IpAddress.parse(to), 40_000, data);
        List<ByteBuffer> sent = new ArrayList<>();
        new Fragmenter(MTU, -1).cut(packet, sent::add);
        assertThat(sent)
                .hasSize(count)
                .allMatch(each -> each.remaining() <= MTU)
                .allMatch(FragmenterTest::isLegal);
        if (count > 1) {
            assertThat(reassemble(sent)).isEqualTo(packet.bytes().slice(header(packet), 8 + bytes));
        }
    }

    private static int header(IpPacket packet) {
        return packet.source().isIpv4() ? Ipv4Header.LENGTH : Ipv6Header.LENGTH;
    }

    private static byte[] bytes(ByteBuffer packet) {
        var bytes = new byte[packet.remaining()];
        packet.duplicate().get(bytes);
        return bytes;
    }

    private static boolean isLegal(ByteBuffer packet) {
        try (var batch = new PacketBatch(1, 65_535)) {
            batch.memory().put(batch.nextStart(), bytes(packet));
            int i = batch.append(packet.remaining());
            IpCheck.check(batch, i);
            return !batch.isDropped(i);
        }
    }

    /** Reassembles fragments by their offsets, as a kernel does. */
    private static ByteBuffer reassemble(List<ByteBuffer> fragments) {
        ByteBuffer whole = ByteBuffer.allocate(1 << 16);
        int end = 0;
        for (ByteBuffer fragment : fragments) {
            Memory memory = Memory.of(bytes(fragment));
            boolean isIpv4 = memory.u8(0) >>> 4 == 4;
            int at = isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH + Ipv6Extension.LENGTH;
            int offset = isIpv4
                    ? (Ipv4Header.fragment(memory, 0) & Ipv4Header.OFFSET_MASK) * 8
                    : Ipv6Extension.fragmentOffset(memory, Ipv6Header.LENGTH);
            boolean hasMore = isIpv4
                    ? (Ipv4Header.fragment(memory, 0) & Ipv4Header.MORE_FRAGMENTS) != 0
                    : Ipv6Extension.moreFragments(memory, Ipv6Header.LENGTH);
            int number = isIpv4
                    ? Ipv4Header.identification(memory, 0)
                    : Ipv6Extension.identification(memory, Ipv6Header.LENGTH);
            assertThat(number).isEqualTo(isIpv4 ? 0xffff : -1);
            assertThat(hasMore).isEqualTo(!fragment.equals(fragments.getLast()));
            whole.put(offset, bytes(fragment), at, fragment.remaining() - at);
            end = Math.max(end, offset + fragment.remaining() - at);
        }
        return whole.limit(end);
    }
}
