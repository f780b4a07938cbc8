package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.lb.internal.SavedFlow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Decodes arbitrary bytes behind a valid header and checksum. Whatever is accepted must survive a round trip. */
class FlowsFileFuzzTest {
    @FuzzTest
    void anyContentIsAcceptedOrRejectedCleanly(byte[] input) throws IOException {
        var file = ByteBuffer.allocate(input.length + 9)
                .put(new byte[] {'D', 'N', 'L', 'F', 1})
                .put(input);
        var crc = new CRC32C();
        crc.update(file.array(), 0, file.position());
        List<SavedFlow> flows;
        try {
            flows = FlowsFile.decode(file.putInt((int) crc.getValue()).array());
        } catch (IOException expected) {
            return;
        }
        assertThat(FlowsFile.decode(FlowsFile.encode(flows))).isEqualTo(flows);
    }
}
