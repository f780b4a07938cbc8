package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.CRC32C;

/** Decodes arbitrary bytes behind a valid header and checksum. Whatever is accepted must survive a round trip. */
class PolicyFileFuzzTest {
    @FuzzTest
    void anyContentIsAcceptedOrRejectedCleanly(byte[] input) throws IOException {
        var file = ByteBuffer.allocate(input.length + 9)
                .put(new byte[] {'D', 'N', 'L', 'P', 1})
                .put(input);
        var crc = new CRC32C();
        crc.update(file.array(), 0, file.position());
        Map<PolicyFile.Network, Map<String, PolicyRevision>> networks;
        try {
            networks = PolicyFile.decode(file.putInt((int) crc.getValue()).array());
        } catch (IOException expected) {
            return;
        }
        assertThat(PolicyFile.decode(PolicyFile.encode(networks))).isEqualTo(networks);
    }
}
