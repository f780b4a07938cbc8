package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostRecordTest {
    private static final HostRecord HOST =
            new HostRecord(List.of(IpAddress.parse("192.168.39.1"), IpAddress.parse("fd39::1")));
    private static final String ENCODED = "0102" + "04c0a82701" + "06fd390000000000000000000000000001";

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    @Test
    void hasAFixedEncodingThatLaterVersionsMayExtend() {
        assertThat(HOST.encode()).isEqualTo(bytes(ENCODED));
        assertThat(HostRecord.decode(bytes(ENCODED))).contains(HOST);
        assertThat(HostRecord.decode(bytes("02" + ENCODED.substring(2) + "ff"))).contains(HOST);
    }

    @Test
    void aTruncatedOrOversizedValueIsNoRecord() {
        byte[] whole = HOST.encode().array();
        for (int length = 0; length < whole.length; length++) {
            assertThat(HostRecord.decode(Bytes.wrap(Arrays.copyOf(whole, length))))
                    .isEmpty();
        }
        assertThat(HostRecord.decode(bytes("0121" + "04c0a82701".repeat(33)))).isEmpty();
    }
}
