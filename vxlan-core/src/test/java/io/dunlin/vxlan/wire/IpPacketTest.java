package io.dunlin.vxlan.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IpPacketTest {
    private static final byte[] DATA = {1, 2, 3, 4, 5};

    @Test
    void aUdpDatagramMatchesScapy() {
        // bytes(IP(src="10.0.0.2",dst="10.0.0.3",id=0,flags="DF")/UDP(sport=4000,dport=7)/b"\x01\x02\x03\x04\x05")
        IpPacket packet = IpPacket.udp(IpAddress.parse("10.0.0.2"), 4000, IpAddress.parse("10.0.0.3"), 7, DATA);
        assertThat(hex(packet.bytes())).isEqualTo("4500002100004000401126c80a0000020a0000030fa00007000dd3220102030405");
    }

    @Test
    void anIpv6EchoRequestMatchesScapy() {
        // bytes(IPv6(src="fd00::2",dst="fd00::3")/ICMPv6EchoRequest(id=9,seq=1,data=b"\x01\x02\x03\x04\x05"))
        IpPacket packet = IpPacket.echoRequest(IpAddress.parse("fd00::2"), IpAddress.parse("fd00::3"), 9, 1, DATA);
        assertThat(hex(packet.bytes()))
                .isEqualTo(
                        "60000000000d3a40fd000000000000000000000000000002fd00000000000000000000000000000380007ca1000900010102030405");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, 10.0.0.3", "fd00::2, fd00::3"})
    void builtPacketsAreValidAndRoundTrip(String from, String to) {
        IpAddress source = IpAddress.parse(from);
        IpAddress destination = IpAddress.parse(to);
        for (IpPacket packet : new IpPacket[] {
            IpPacket.udp(source, 1, destination, 65_535, DATA),
            IpPacket.echoRequest(source, destination, 1, 2, DATA),
            new IpPacket(source, destination, 253, ByteBuffer.wrap(DATA))
        }) {
            ByteBuffer bytes = packet.bytes();
            IpPacket read = IpPacket.read(bytes);
            assertThat(read.bytes()).isEqualTo(bytes);
            assertThat(read.source()).isEqualTo(source);
            assertThat(read.destination()).isEqualTo(destination);
            assertThat(read.protocol()).isEqualTo(packet.protocol());
            var batch = new PacketBatch(1, 2000);
            batch.memory().put(batch.nextStart(), copy(bytes));
            batch.append(bytes.remaining());
            IpCheck.check(batch, 0);
            assertThat(batch.isDropped(0)).isFalse();
        }
    }

    @Test
    void rejectsTruncatedPackets() {
        byte[] whole = copy(IpPacket.udp(IpAddress.parse("10.0.0.2"), 1, IpAddress.parse("10.0.0.3"), 2, DATA)
                .bytes());
        for (int length = 0; length < whole.length; length++) {
            ByteBuffer cut = ByteBuffer.wrap(whole, 0, length);
            assertThatThrownBy(() -> IpPacket.read(cut))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("invalid packet of " + cut.remaining() + " bytes: expected an IPv4 or IPv6 packet");
        }
    }

    private static String hex(ByteBuffer bytes) {
        return HexFormat.of().formatHex(copy(bytes));
    }

    private static byte[] copy(ByteBuffer bytes) {
        var copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}
