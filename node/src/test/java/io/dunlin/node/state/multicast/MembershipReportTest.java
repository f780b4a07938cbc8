package io.dunlin.node.state.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reports that are written out from the diagrams of the RFCs. MulticastNamespaceTest has those of Linux. */
class MembershipReportTest {
    private static final String INVALID = "invalid";
    private static final String GROUP6 = "ff050000000000000000000000000123";

    private final PacketBatch batch = new PacketBatch(1, 1500);

    private static byte[] packet(byte[] message) {
        return message[0] < 0
                ? Ipv6Packet.of("::", "ff02::16")
                        .options(Ipv6Packet.HOP_BY_HOP, 0)
                        .carrying(new Transport(58, message, 2, true))
                        .bytes()
                : Ipv4Packet.of("10.0.0.2", "224.0.0.22")
                        .options(0x94, 4, 0, 0)
                        .carrying(new Transport(2, message, 2, false))
                        .bytes();
    }

    private String parse(byte[] packet) {
        batch.clear();
        batch.memory().put(batch.nextStart(), packet);
        IpCheck.checkMulticast(batch, batch.append(packet.length));
        if (batch.isDropped(0) || MembershipReport.records(batch, 0) == MembershipReport.INVALID) {
            return INVALID;
        }
        assertThat(MembershipReport.isGroupManagement(batch, 0)).isTrue();
        return MembershipReport.changes(batch, 0).stream()
                .map(change -> change.kind() + " " + change.group())
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource({
        "12000000 ef010203, JOIN 239.1.2.3",
        "16000000 ef010203, JOIN 239.1.2.3",
        "17000000 ef010203, LEAVE 239.1.2.3",
        "22000000 00000002 04000000 ef010203 03000000 ef010204, JOIN 239.1.2.3; LEAVE 239.1.2.4",
        "22000000 00000002 01010001 e8000001 0a000003 00000000 02000000 ef010204, JOIN 232.0.0.1; JOIN 239.1.2.4",
        "22000000 00000002 05000001 e8000001 0a000003 06000001 e8000002 0a000003, JOIN 232.0.0.1; BLOCK 232.0.0.2",
        "22000000 00000003 07000000 ef010203 04000000 e00000fb 04000000 0a000003, ''",
        "83000000 00000000 " + GROUP6 + ", JOIN ff05::123",
        "84000000 00000000 " + GROUP6 + ", LEAVE ff05::123",
        "8f000000 00000002 04000000 ff0200000000000000000001ff000002 04000000 " + GROUP6 + ", JOIN ff05::123",
        "8f000000 00000002 04000000 ff010000000000000000000000000123 04000000 00000000000000000000ffffef010203, ''"
    })
    void parsesAReportAndRejectsItIfTruncatedOrCorrupted(String hex, String expected) {
        byte[] message = HexFormat.of().parseHex(hex.replace(" ", ""));
        byte[] packet = packet(message);
        assertThat(parse(packet)).isEqualTo(expected);

        for (int length = 4; length < message.length; length++) {
            assertThat(parse(packet(Arrays.copyOf(message, length)))).isEqualTo(INVALID);
        }
        packet[packet.length - 1] ^= 1;
        assertThat(parse(packet)).isEqualTo(INVALID);
    }

    @Test
    void theNodesOwnQueriesAreWellFormedButAreNotReports() {
        for (byte[] query : new byte[][] {MembershipQuery.igmp(), MembershipQuery.mld()}) {
            assertThat(parse(query)).isEqualTo(INVALID);
            assertThat(batch.isDropped(0)).isFalse();
            assertThat(MembershipReport.isGroupManagement(batch, 0)).isTrue();
        }
    }
}
