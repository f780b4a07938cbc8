package io.dunlin.vxlan.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.vxlan.wire.internal.EthernetHeader;

/** Dissects arbitrary bytes as a frame, down to the packet quoted by an ICMP error inside a VXLAN datagram. */
class FrameFuzzTest {
    @FuzzTest
    void dissectsAnyFrame(byte[] data) {
        var fields = Dissection.ofFrame(Memory.of(data));
        assertThat(fields.containsKey("eth.type")).isEqualTo(data.length >= EthernetHeader.LENGTH);
        assertThat(fields.values()).noneMatch(String::isEmpty);
        if (fields.containsKey("vxlan.vni")) {
            assertThat(fields).containsKeys("udp.dstport", "ip.version");
        }
    }
}
