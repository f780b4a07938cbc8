package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.bytes.MalformedBytesException;

/** Parses arbitrary bytes as a node's view. They must be rejected as malformed, or survive a round trip. */
class NodeViewFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] bytes) {
        try {
            assertThat(NodeView.read(bytes).toBytes()).isEqualTo(bytes);
        } catch (MalformedBytesException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
