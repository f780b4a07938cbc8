package io.dunlin.vxlan.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SctpPacketTest {
    /**
     * The first packet from usrsctp 0.9.5 on a host with two addresses: the ports, then an INIT chunk with extensions
     * and both addresses.
     */
    private static final byte[] INIT = HexFormat.of().parseHex("""
            ce2c138800000000cf0e6b88010000744fc1e5eb00020000000a080093b4d2f780000004c000000480080009c00fc180
            820000008002002489cb071de27737ab15410b3e16adf40b391439f7f762fe8e118
            4d1fe09878c3380040006000100008003000680c10000000c00060005000000050008cb00710b00050008cb00710a
            """.replaceAll("\\s", ""));

    private static final String ADDRESSES = "000c00060005000000050008cb00710b00050008cb00710a";
    private static final String HIDDEN = "8005000600000000" + "8005000800000000" + "8005000800000000";

    private static String hex(byte[] packet) {
        return HexFormat.of().formatHex(packet);
    }

    @Test
    void detectsCorruptPackets() {
        assertThat(SctpPacket.isRight(ByteBuffer.wrap(INIT))).isTrue();
        for (int length = 0; length < INIT.length; length++) {
            assertThat(SctpPacket.isRight(ByteBuffer.wrap(INIT, 0, length))).isFalse();
        }
        for (int i = 0; i < INIT.length; i++) {
            byte[] corrupt = INIT.clone();
            corrupt[i] ^= 1;
            assertThat(SctpPacket.isRight(ByteBuffer.wrap(corrupt))).isFalse();
        }
    }

    @Test
    void rewritesPortsAndRemovesAddresses() {
        byte[] relayed = INIT.clone();
        SctpPacket.lead(ByteBuffer.wrap(relayed), 4000, 5001);
        ByteBuffer packet = ByteBuffer.wrap(relayed);
        assertThat(SctpPacket.isRight(packet)).isTrue();
        assertThat(SctpPacket.sourcePort(packet)).isEqualTo(4000);
        assertThat(SctpPacket.destinationPort(packet)).isEqualTo(5001);
        assertThat(hex(relayed).substring(24))
                .isEqualTo(
                        hex(INIT).substring(24).replace("c00fc180", "c00f0000").replace(ADDRESSES, HIDDEN));
    }

    @Test
    void leavesDataChunksUnchanged() {
        byte[] data = INIT.clone();
        data[12] = 0;
        SctpPacket.lead(ByteBuffer.wrap(data), 1, 2); // completes the checksum
        byte[] relayed = data.clone();
        SctpPacket.lead(ByteBuffer.wrap(relayed), 1, 2);
        assertThat(relayed).isEqualTo(data);
        assertThat(hex(relayed)).contains(ADDRESSES);
    }

    @Test
    void survivesAnyChunk() {
        var random = new Random(132);
        for (int i = 0; i < 200_000; i++) {
            byte[] packet = INIT.clone();
            for (int k = random.nextInt(8); k >= 0; k--) {
                packet[12 + random.nextInt(packet.length - 12)] = (byte) random.nextInt();
            }
            packet[12] = (byte) (1 + i % 2);
            int length = SctpPacket.LENGTH + random.nextInt(packet.length - SctpPacket.LENGTH + 1);
            SctpPacket.lead(ByteBuffer.wrap(packet, 0, length), 7, i & 0xffff);
            assertThat(SctpPacket.isRight(ByteBuffer.wrap(packet, 0, length))).isTrue();
        }
    }
}
