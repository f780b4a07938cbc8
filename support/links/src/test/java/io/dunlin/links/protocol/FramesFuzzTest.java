package io.dunlin.links.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes the frame reader with each input as a stream, and as a series of length-prefixed plaintexts of authentic
 * frames. The result must not depend on how the stream is split, and all memory must be returned.
 */
class FramesFuzzTest {
    @FuzzTest
    void isDeliveredOrRefused(byte[] data) {
        var plaintexts = new ArrayList<byte[]>();
        for (int i = 0; i < data.length; i += 1 + (data[i] & 0xff)) {
            plaintexts.add(Arrays.copyOfRange(data, i + 1, Math.min(data.length, i + 1 + (data[i] & 0xff))));
        }
        var memory = new LinkMemory(200_000, 0);
        for (byte[] stream : List.of(data, FrameLog.encrypted(plaintexts))) {
            assertThat(FrameLog.of(stream, 1 + data.length % 7, memory, true))
                    .isEqualTo(FrameLog.of(stream, Integer.MAX_VALUE, memory, true));
            assertThat(memory.messageBytes()).isZero();
        }
    }
}
