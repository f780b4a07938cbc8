package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.List;

/** Fuzzes the entries of a journal, as they are and with a valid frame. They must be rejected, or give a valid state. */
class JournalFormatFuzzTest {
    private static final byte[] START = JournalFormat.start(
            IpamState.of(IpamConfig.defaults(), UsageListener.NONE).orElseThrow());

    @FuzzTest
    void readsAnyEntries(byte[] data) throws MalformedStateException {
        for (byte[] entries : List.of(data, JournalFormat.frame(data))) {
            byte[] journal = ByteBuffer.allocate(START.length + entries.length)
                    .put(START)
                    .put(entries)
                    .array();
            byte[] state;
            try {
                state = JournalFormat.decode(journal, UsageListener.NONE).toBytes();
            } catch (MalformedStateException e) {
                assertThat(e.getMessage()).isNotBlank();
                continue;
            }
            assertThat(IpamState.read(state, UsageListener.NONE).toBytes()).isEqualTo(state);
        }
    }
}
