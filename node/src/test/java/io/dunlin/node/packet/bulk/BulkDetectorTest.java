package io.dunlin.node.packet.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.packet.PacketBatch;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkDetectorTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "bulk, 1400, 1, true, 10, 3",
        "coalesced, 1400, 10, true, 10, 0",
        "not authentic, 1400, 1, false, 10, 0",
        "slow, 1400, 1, true, 1000, 0",
        "small calls, 600, 1, true, 10, 0",
        "jumbo frames, 8900, 1, true, 10, 0"
    })
    void samplesOnlyFullAuthenticDatagramsThatArriveFastAndOneByOne(
            String traffic, int length, int together, boolean isAuthentic, long microsApart, int expected) {
        var batch = new PacketBatch(1, 65_535);
        batch.append(length * together, length);
        for (int i = 0; isAuthentic && i < together; i++) {
            batch.setOpened(i);
        }
        var detector = new BulkDetector();
        int samples = 0;
        for (int i = 0; i < 10_000; i++) {
            samples += detector.sample(batch, i * microsApart * 1000) == PacketBatch.NO_PACKET ? 0 : 1;
        }
        assertThat(samples).as(traffic).isEqualTo(expected);
    }
}
