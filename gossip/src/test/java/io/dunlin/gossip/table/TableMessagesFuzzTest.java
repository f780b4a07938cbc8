package io.dunlin.gossip.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.internal.ProtocolException;

/**
 * Fuzzes the table codec. Any input must either throw the documented exception, or decode to a message that survives a
 * round trip.
 */
class TableMessagesFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] data) {
        TableMessage message;
        try {
            message = TableCodec.decode(data);
        } catch (ProtocolException e) {
            return;
        }
        byte[] written = TableCodec.encode(message);
        // The input may use overlong varints.
        assertThat(written.length).isLessThanOrEqualTo(data.length);
        try {
            assertThat(TableCodec.decode(written)).isEqualTo(message);
        } catch (ProtocolException e) {
            throw new AssertionError(e);
        }
    }
}
